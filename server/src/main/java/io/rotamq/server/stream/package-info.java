/**
 * Streams for operators: the admin API's routes and blocking operations, JSON views and metrics.
 */
@NullMarked
package io.rotamq.server.stream;

import org.jspecify.annotations.NullMarked;
