/**
 * The pace of a durable group: {@code max-rate} and {@code max-running}, on one node and between
 * the leaders of a cluster, and the share that retries get. Runs on the stream's shard.
 */
@NullMarked
package io.rotamq.core.durablegroup.pace;

import org.jspecify.annotations.NullMarked;
