/**
 * What a {@code key_shared} partition knows of its keys: their queues, the order in which they are
 * served, and the records that were deferred. Owned by the stream's shard.
 */
@NullMarked
package io.rotamq.core.durablegroup.keys;

import org.jspecify.annotations.NullMarked;
