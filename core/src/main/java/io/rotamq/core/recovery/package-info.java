/**
 * Rebuilds a node's state from its store at start-up; start at {@link
 * io.rotamq.core.recovery.Recovery}.
 */
@NullMarked
package io.rotamq.core.recovery;

import org.jspecify.annotations.NullMarked;
