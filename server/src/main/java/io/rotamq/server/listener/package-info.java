/**
 * Listeners and connections on Netty: framing, TLS, WebSocket, limits and timeouts.
 *
 * <p>Beneath it are the {@code admission} of connects, their memory ({@code buffer}), and
 * certificates ({@code tls}).
 */
@NullMarked
package io.rotamq.server.listener;

import org.jspecify.annotations.NullMarked;
