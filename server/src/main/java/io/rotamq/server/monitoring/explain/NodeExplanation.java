package io.rotamq.server.monitoring.explain;

import io.rotamq.core.admin.explain.Exclusion;
import io.rotamq.core.admin.explain.GroupExplanation;
import io.rotamq.core.admin.explain.SessionExplanation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One node's part of an explanation.
 *
 * @param hasPublisher whether the publisher's session is on this node
 * @param refusal why this node would refuse the publish
 * @param session null unless the client's session is on this node
 * @param moreGroups matching groups beyond those listed
 * @param subscribers null if a client is of interest
 * @param stream where a stream would store the message
 * @param streams the same for each, if there are several
 */
record NodeExplanation(
        boolean hasPublisher,
        @Nullable Exclusion refusal,
        @Nullable SessionExplanation session,
        List<GroupExplanation> groups,
        int moreGroups,
        @Nullable Subscribers subscribers,
        GroupExplanation.@Nullable Placement stream,
        @Nullable List<GroupExplanation.Placement> streams) {
    static final int MAX_SUBSCRIBERS = 50;

    /** The clients with a matching non-shared subscription, and the first few of them by name. */
    record Subscribers(int count, List<String> clients) {}

    List<GroupExplanation.Placement> placements() {
        if (streams != null) {
            return streams;
        }
        return stream == null ? List.of() : List.of(stream);
    }
}
