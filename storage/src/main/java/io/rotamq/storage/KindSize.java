package io.rotamq.storage;

import io.rotamq.core.port.Store.Kind;

/**
 * The estimated size of one kind of entry, which is one RocksDB column family.
 *
 * @param entries may include recently deleted or overwritten entries
 * @param fileBytes the compressed size of the SST files
 * @param memoryBytes the size of the memtables
 * @param writtenBytes bytes written by flushes and compactions since the store was opened, without
 *     the write-ahead log
 */
public record KindSize(
        Kind kind, long entries, long fileBytes, long memoryBytes, long writtenBytes) {}
