/**
 * The strategies that choose a group's member for a message, and their inputs: the roster, the
 * members' credit windows, and the message with its publisher. Start at {@link
 * io.rotamq.core.strategy.Strategy}. Backlogs belong to {@code core.share}.
 *
 * <p>{@code Message} and {@code Publisher} are used throughout the core. They stay in this package
 * because released modules link to them by these names.
 */
@NullMarked
package io.rotamq.core.strategy;

import org.jspecify.annotations.NullMarked;
