package io.rotamq.core.session;

import io.rotamq.core.strategy.Grant;
import io.rotamq.core.strategy.Message;
import org.jspecify.annotations.Nullable;

/**
 * A session that gets one copy of a topic's messages through its plain subscriptions.
 *
 * @param own the grant for the client's own messages, which omits its No Local subscriptions; null
 *     if none remains
 */
record Target(Session session, Grant grant, @Nullable Grant own) {
    /** Null if No Local excludes the message. */
    @Nullable Grant grantFor(Message message) {
        return grant.noLocal() && session.clientId().equals(message.publisher().clientId())
                ? own
                : grant;
    }
}
