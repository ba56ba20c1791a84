/**
 * The listeners' key, for how long a client certificate that passed its handshake is valid, and
 * when the node's own certificates end.
 */
@NullMarked
package io.rotamq.server.listener.tls;

import org.jspecify.annotations.NullMarked;
