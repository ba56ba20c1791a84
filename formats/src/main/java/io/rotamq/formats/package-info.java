/** Counts, sizes, durations and rates as people write them, for the broker and the tools alike. */
@NullMarked
package io.rotamq.formats;

import org.jspecify.annotations.NullMarked;
