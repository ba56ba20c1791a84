/** The node's memory budgets for messages and for sessions. */
@NullMarked
package io.rotamq.core.memory.budget;

import org.jspecify.annotations.NullMarked;
