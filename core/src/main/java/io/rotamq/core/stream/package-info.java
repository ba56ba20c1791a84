/**
 * Streams as the rest of the broker sees them: declaring them, capturing publishes, and running
 * this node's partitions. Start at {@link io.rotamq.core.stream.Streams}. The groups that read them
 * are in {@code core.durablegroup}.
 *
 * <p>Beneath it are the definitions ({@code model}), the partitions ({@code log}), the {@code
 * gate}, delayed messages ({@code delay}) and {@code purge}. A cluster adds {@code cluster}, {@code
 * catalog}, {@code peer} and {@code move}.
 */
@NullMarked
package io.rotamq.core.stream;

import org.jspecify.annotations.NullMarked;
