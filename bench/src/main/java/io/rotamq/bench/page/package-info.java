/** Writes measured tables into the manual, and derives its chart and quoted figures from them. */
@NullMarked
package io.rotamq.bench.page;

import org.jspecify.annotations.NullMarked;
