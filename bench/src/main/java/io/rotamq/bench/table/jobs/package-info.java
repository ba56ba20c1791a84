/** Tables of pools whose jobs fail, and of what that ability costs a pool where none does. */
@NullMarked
package io.rotamq.bench.table.jobs;

import org.jspecify.annotations.NullMarked;
