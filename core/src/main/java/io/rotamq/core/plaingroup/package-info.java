/**
 * Plain groups, which are MQTT's shared subscriptions: their workers and backlogs, key locks,
 * backpressure and redispatch. Start at {@link io.rotamq.core.plaingroup.Group}. A {@code strategy}
 * chooses the worker, and its session talks to the client.
 *
 * <p>The workers of a durable group join such a group too, but its jobs come from {@code
 * core.durablegroup}.
 */
@NullMarked
package io.rotamq.core.plaingroup;

import org.jspecify.annotations.NullMarked;
