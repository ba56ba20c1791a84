/**
 * The MQTT state machine of a connection; start at {@link
 * io.rotamq.core.connection.ClientConnection}.
 */
@NullMarked
package io.rotamq.core.connection;

import org.jspecify.annotations.NullMarked;
