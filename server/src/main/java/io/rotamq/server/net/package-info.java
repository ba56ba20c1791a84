/** Listeners and connections on Netty: framing, TLS, WebSocket, limits and timeouts. */
@Internal
@NullMarked
package io.rotamq.server.net;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
