package io.rotamq.core.session;

import io.rotamq.core.durable.Receipts;
import io.rotamq.core.durable.StoredMessage;
import io.rotamq.core.port.Batch;
import io.rotamq.core.strategy.Message;
import java.util.Objects;

/** Recognises by its {@link Receipts} a message that reaches a session a second time. */
final class SessionReceipts {
    private SessionReceipts() {}

    /** False for a QoS 2 message that another node has sent before; else records its receipt. */
    static boolean isFirstCopy(Session session, SessionPort port, Message message) {
        return isFirstCopy(session, port, message, message.arrival());
    }

    /** Records no arrival number, since another shard may give the direct copy the same one. */
    static boolean isNewForwarded(Session session, SessionPort port, Message forwarded) {
        Receipts receipts = port.sessionReceipts();
        return receipts == null
                || (!receipts.contains(session.storeId(), forwarded.identity())
                        && (forwarded.qos() < 2 || isFirstCopy(session, port, forwarded, 0)));
    }

    /**
     * @param arrival the number under which further copies are no duplicates; 0 if none follows
     */
    private static boolean isFirstCopy(
            Session session, SessionPort port, Message message, long arrival) {
        Receipts receipts = port.sessionReceipts();
        StoredMessage stored = message.stored();
        if (receipts == null || (stored == null && !session.isDurable())) {
            return true;
        }
        long scope = session.isDurable() ? session.storeId() : Receipts.scope(session.clientId());
        if (receipts.isDuplicate(scope, message.identity(), message.arrival())) {
            return false;
        }
        receipts.add(scope, message.identity(), arrival);
        if (session.isDurable()) {
            receipts.put(batch(port), scope, message.identity(), stored == null ? 0 : stored.id());
        }
        return true;
    }

    static Batch batch(SessionPort port) {
        return Objects.requireNonNull(port.messageStore()).journal().record();
    }
}
