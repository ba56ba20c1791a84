/** Keys, certificates and names as OpenSSL writes them, and the cipher suites on offer. */
@Internal
@NullMarked
package io.rotamq.formats.tls;

import io.rotamq.formats.Internal;
import org.jspecify.annotations.NullMarked;
