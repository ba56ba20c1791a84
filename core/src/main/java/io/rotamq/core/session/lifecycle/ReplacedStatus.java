package io.rotamq.core.session.lifecycle;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Will;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a connected client from staying retained as offline. Its <em>status</em> is what it has
 * retained on the topic of its retained will. The will of a connection at another node can replace
 * that, if the nodes could not hear each other and it is late or has its version from a faster
 * clock.
 *
 * <p>The client then has to reconnect, so that it announces itself again. Restoring the status
 * would be wrong whenever the connection here is the outdated one. Runs on the session's shard.
 */
public final class ReplacedStatus {
    public static final String REASON =
            "the client's connection at another node has replaced its retained status: connect"
                    + " again";

    private ReplacedStatus() {}

    /** Another node has replaced a client's retained message with one of the same client. */
    public static void review(@Nullable SessionEntry entry, Message replaced) {
        AttachedClient client = entry == null ? null : entry.client();
        if (client == null || !replaced.publisher().equals(client.publisher())) {
            return;
        }
        Will will = client.will();
        if (will != null && will.retain() && will.topic().equals(replaced.topic())) {
            client.disconnect(ReasonCode.SERVER_BUSY, REASON);
        }
    }
}
