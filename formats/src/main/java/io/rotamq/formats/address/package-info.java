/** Network addresses as people write them: of a broker, and of a cluster's peers. */
@NullMarked
package io.rotamq.formats.address;

import org.jspecify.annotations.NullMarked;
