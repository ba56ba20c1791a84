/**
 * Presence events. A connection is recorded before its {@code connected} event, and the record is
 * deleted after its {@code disconnected} event. So the next connection waits for that event, and
 * whoever finds a dead process's record can publish it.
 */
@NullMarked
package io.rotamq.core.session.presence;

import org.jspecify.annotations.NullMarked;
