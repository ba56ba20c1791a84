/**
 * The MQTT state machine of a connection; start at {@link
 * io.rotamq.core.connection.ClientConnection}.
 *
 * <p>Beneath it are who the client is ({@code access}), how fast it may send ({@code ratelimit}),
 * and what operators see of it ({@code client}).
 */
@NullMarked
package io.rotamq.core.connection;

import org.jspecify.annotations.NullMarked;
