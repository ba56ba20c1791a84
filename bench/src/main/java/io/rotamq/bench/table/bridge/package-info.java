/** The tables of bridges. */
@NullMarked
package io.rotamq.bench.table.bridge;

import org.jspecify.annotations.NullMarked;
