/**
 * The strategies that choose a group's worker for a message, and their inputs: the roster, the
 * workers' credit windows, and the message with its publisher. Start at {@link
 * io.rotamq.core.plaingroup.strategy.Strategy}. Backlogs belong to {@code core.plaingroup}.
 */
@NullMarked
package io.rotamq.core.plaingroup.strategy;

import org.jspecify.annotations.NullMarked;
