/** Keys, certificates and names as OpenSSL writes them, and the cipher suites on offer. */
@NullMarked
package io.rotamq.formats.tls;

import org.jspecify.annotations.NullMarked;
