/** {@code rotamq status} and {@code rotamq cluster}. */
@NullMarked
package io.rotamq.commands.status;

import org.jspecify.annotations.NullMarked;
