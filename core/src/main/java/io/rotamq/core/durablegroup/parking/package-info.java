/**
 * Keeps a durable group's failing jobs from holding the log or the heap: their records, and the
 * keys that wait for them, move to the partition's rows. Runs on the stream's shard.
 */
@NullMarked
package io.rotamq.core.durablegroup.parking;

import org.jspecify.annotations.NullMarked;
