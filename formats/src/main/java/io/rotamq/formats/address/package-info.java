/** Network addresses as people write them: of a broker, and of a cluster's peers. */
@Internal
@NullMarked
package io.rotamq.formats.address;

import io.rotamq.formats.Internal;
import org.jspecify.annotations.NullMarked;
