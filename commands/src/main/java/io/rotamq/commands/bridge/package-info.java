/** {@code rotamq bridges}. */
@NullMarked
package io.rotamq.commands.bridge;

import org.jspecify.annotations.NullMarked;
