/** Stored dead letters: which of them await a decision, and listing, redriving and discarding. */
@NullMarked
package io.rotamq.core.stream.deadletter;

import org.jspecify.annotations.NullMarked;
