/** Removing single records from a stream: a key's messages, and discarded dead letters. */
@NullMarked
package io.rotamq.core.stream.purge;

import org.jspecify.annotations.NullMarked;
