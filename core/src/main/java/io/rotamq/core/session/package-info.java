/**
 * MQTT sessions: subscriptions, queued and in-flight deliveries, and the QoS flows towards the
 * client. Start at {@link io.rotamq.core.session.Session}. Everything here is owned by one shard.
 */
@NullMarked
package io.rotamq.core.session;

import org.jspecify.annotations.NullMarked;
