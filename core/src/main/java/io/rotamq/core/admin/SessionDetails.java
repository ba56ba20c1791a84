package io.rotamq.core.admin;

import io.rotamq.core.connection.client.Disconnection;
import io.rotamq.core.connection.client.Traffic;
import io.rotamq.core.connection.ratelimit.RateStatus;
import io.rotamq.core.memory.paging.PagedUsage;
import io.rotamq.core.memory.paging.QueueLimit;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.port.Identity;
import io.rotamq.core.session.Subscription;
import io.rotamq.core.session.lifecycle.AttachedClient;
import io.rotamq.core.session.lifecycle.SessionEntry;
import io.rotamq.core.worker.UnsettledJob;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A session with its subscriptions. */
public record SessionDetails(SessionStatus status, List<Options> subscriptions, Activity activity) {
    private static final int MAX_JOBS = 100;

    /**
     * What the client has done here.
     *
     * @param traffic of its current connection, or else its last
     * @param jobs the longest-running ones
     */
    public record Activity(
            @Nullable String listener,
            @Nullable String certificate,
            long queuedBytes,
            PagedUsage disk,
            QueueLimit limit,
            Traffic traffic,
            Map<String, Long> drops,
            @Nullable RateStatus rateLimit,
            List<UnsettledJob> jobs) {}

    /** One subscription, as it was granted. */
    public record Options(
            String filter,
            int qos,
            @Nullable Integer identifier,
            long generation,
            boolean noLocal,
            boolean retainAsPublished) {}

    /** On the session's shard. */
    public static SessionDetails of(SessionEntry entry) {
        return new SessionDetails(
                SessionStatus.of(entry),
                entry.session().subscriptions().stream().map(SessionDetails::options).toList(),
                activity(entry));
    }

    private static Activity activity(SessionEntry entry) {
        Identity identity = entry.session().identity();
        AttachedClient client = entry.client();
        Disconnection last = entry.lastDisconnection();
        Traffic earlier = last == null ? Traffic.NONE : last.traffic();
        return new Activity(
                identity.hasConnection() ? identity.connection().listener() : null,
                identity.connection().certificateSubject(),
                entry.session().heldBytes(),
                entry.session().paged(),
                entry.session().queueLimit(),
                client == null ? earlier : client.traffic(),
                entry.drops(),
                client == null ? null : client.rateStatus(),
                entry.session().sourceDeliveries().unsettled(MAX_JOBS));
    }

    private static Options options(Subscription subscription) {
        Grant grant = subscription.grant();
        return new Options(
                subscription.filter().toString(),
                grant.qos(),
                grant.identifiers().length == 0 ? null : grant.identifiers()[0],
                subscription.generation(),
                grant.noLocal(),
                grant.retainAsPublished());
    }
}
