/** Decides for how long a client certificate that passed its handshake stays valid. */
@NullMarked
package io.rotamq.server.tls;

import org.jspecify.annotations.NullMarked;
