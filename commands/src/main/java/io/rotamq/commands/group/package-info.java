/** {@code rotamq groups} and {@code rotamq sharing}. */
@NullMarked
package io.rotamq.commands.group;

import org.jspecify.annotations.NullMarked;
