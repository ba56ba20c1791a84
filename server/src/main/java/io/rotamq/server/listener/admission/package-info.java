/**
 * Admission control of connects: bounds the work in progress for new connections, and decides which
 * waiting client is served next.
 */
@NullMarked
package io.rotamq.server.listener.admission;

import org.jspecify.annotations.NullMarked;
