/** The options of share groups, and the rules that assign them in the file or at runtime. */
@NullMarked
package io.rotamq.config.sharing;

import org.jspecify.annotations.NullMarked;
