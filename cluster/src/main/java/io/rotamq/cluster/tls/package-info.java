/** Certificates and keys from PEM files, and TLS contexts that follow changes of those files. */
@NullMarked
package io.rotamq.cluster.tls;

import org.jspecify.annotations.NullMarked;
