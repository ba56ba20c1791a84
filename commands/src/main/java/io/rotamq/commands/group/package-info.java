/** {@code rotamq groups}. */
@NullMarked
package io.rotamq.commands.group;

import org.jspecify.annotations.NullMarked;
