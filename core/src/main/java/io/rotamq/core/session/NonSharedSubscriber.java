package io.rotamq.core.session;

import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import org.jspecify.annotations.Nullable;

/**
 * A session that gets one copy of a topic's messages through its non-shared subscriptions.
 *
 * @param ownMessagesGrant the grant for the client's own messages, which omits its No Local
 *     subscriptions; null if none remains
 */
record NonSharedSubscriber(Session session, Grant grant, @Nullable Grant ownMessagesGrant) {
    /** Null if No Local excludes the message. */
    @Nullable Grant grantFor(Message message) {
        return grant.noLocal() && session.clientId().equals(message.publisher().clientId())
                ? ownMessagesGrant
                : grant;
    }
}
