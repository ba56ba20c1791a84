/**
 * MQTT sessions: subscriptions, queued and in-flight deliveries, and the QoS flows towards the
 * client. Start at {@link io.rotamq.core.session.Session}. Everything here is owned by one shard.
 *
 * <p>Beneath it are a session's {@code lifecycle}, its window ({@code flow}), and {@code presence}
 * events.
 */
@NullMarked
package io.rotamq.core.session;

import org.jspecify.annotations.NullMarked;
