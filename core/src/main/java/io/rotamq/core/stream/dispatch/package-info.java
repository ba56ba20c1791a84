/**
 * Durable groups: cursors, the four group types, redelivery and dead letters. All of it runs on the
 * stream's shard.
 */
@NullMarked
package io.rotamq.core.stream.dispatch;

import org.jspecify.annotations.NullMarked;
