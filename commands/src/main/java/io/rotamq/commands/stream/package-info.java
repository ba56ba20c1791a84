/** {@code rotamq streams}. */
@NullMarked
package io.rotamq.commands.stream;

import org.jspecify.annotations.NullMarked;
