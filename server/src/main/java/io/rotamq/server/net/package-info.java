/** Listeners and connections on Netty: framing, TLS, WebSocket, limits and timeouts. */
@NullMarked
package io.rotamq.server.net;

import org.jspecify.annotations.NullMarked;
