/**
 * The unread and unsent bytes of connections: the bounds and pools of their memory, and their
 * progress.
 */
@NullMarked
package io.rotamq.server.listener.buffer;

import org.jspecify.annotations.NullMarked;
