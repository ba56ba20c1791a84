/**
 * The stream options {@code deduplicate} and {@code sequence}: a partition's leader drops repeats
 * and puts each key's messages in order before it appends them.
 */
@NullMarked
package io.rotamq.core.stream.gate;

import org.jspecify.annotations.NullMarked;
