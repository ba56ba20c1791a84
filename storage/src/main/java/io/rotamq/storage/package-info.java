/**
 * The core's {@code Store} and {@code Log} ports on RocksDB. One thread writes the batches of all
 * shards in group commits; another serves reads. Depends on no other part of the broker.
 */
@NullMarked
package io.rotamq.storage;

import org.jspecify.annotations.NullMarked;
