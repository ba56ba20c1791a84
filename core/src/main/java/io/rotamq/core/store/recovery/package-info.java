/**
 * Rebuilds a node's state from its store at start-up; start at {@link
 * io.rotamq.core.store.recovery.Recovery}.
 */
@NullMarked
package io.rotamq.core.store.recovery;

import org.jspecify.annotations.NullMarked;
