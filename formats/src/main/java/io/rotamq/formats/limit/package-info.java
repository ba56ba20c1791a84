/** Limits that the callers of a port share, so that none of them can take the others' part. */
@NullMarked
package io.rotamq.formats.limit;

import org.jspecify.annotations.NullMarked;
