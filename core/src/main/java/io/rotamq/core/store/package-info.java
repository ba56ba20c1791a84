/**
 * The stored form of sessions, messages and backlogs: one class per kind of record, and the journal
 * in which a shard batches its writes and learns of their commit. Records contain only ids and
 * names that are valid on every node, never a shard index or a memory address.
 *
 * <p>{@code recovery} reads them when a node starts.
 */
@NullMarked
package io.rotamq.core.store;

import org.jspecify.annotations.NullMarked;
