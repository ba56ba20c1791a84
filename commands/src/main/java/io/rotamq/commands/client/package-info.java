/** {@code rotamq clients}. */
@NullMarked
package io.rotamq.commands.client;

import org.jspecify.annotations.NullMarked;
