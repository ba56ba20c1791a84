/** Stored dead letters: which of them await a decision, and listing, redriving and discarding. */
@NullMarked
package io.rotamq.core.job.deadletter.queue;

import org.jspecify.annotations.NullMarked;
