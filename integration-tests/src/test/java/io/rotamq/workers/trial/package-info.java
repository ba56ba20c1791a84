/** Kills workers in any language while they work, and counts lost, repeated and reordered jobs. */
@NullMarked
package io.rotamq.workers.trial;

import org.jspecify.annotations.NullMarked;
