package io.rotamq.server.group;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.DryRunRequest;
import io.rotamq.api.Refusals;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.Objects;

/** Identifies a group, which need not exist. */
record GroupName(String share, String filter) {
    static GroupName of(Group group) {
        return new GroupName(group.shareName(), group.filter().toString());
    }

    static GroupName of(SubscriptionFilter group) {
        return new GroupName(String.valueOf(group.shareName()), group.filter().toString());
    }

    static GroupName of(ApiRequest request) throws ApiException {
        return parse(share(request), request.required("filter"));
    }

    static GroupName parse(String share, String filter) throws ApiException {
        return new GroupName(checked(share), Refusals.parseFilter(filter).toString());
    }

    static String share(ApiRequest request) throws ApiException {
        return checked(request.required("share"));
    }

    private static String checked(String share) throws ApiException {
        if (!share.matches("[^/+#]+")) {
            throw ApiRequest.invalid(
                    "share", share, "a share name, without $share/ and without /, + and #");
        }
        return share;
    }

    SubscriptionFilter subscription() {
        return new SubscriptionFilter(share, Objects.requireNonNull(TopicFilter.parse(filter)));
    }

    /** As an argument of a command in a shell. */
    String argument() {
        return "'" + toString().replace("'", "'\\''") + "'";
    }

    @Override
    public String toString() {
        return "$share/" + share + "/" + filter;
    }

    /** A dry run names a group by both its share name and its filter. */
    static SubscriptionFilter groupOf(DryRunRequest request) throws ApiException {
        SubscriptionFilter group =
                SubscriptionFilter.parse(
                        "$share/%s/%s"
                                .formatted(
                                        request.query("share").orElse(""),
                                        request.query("filter").orElse("")));
        if (group == null) {
            throw ApiException.badRequest("query: needs the group's share and filter");
        }
        return group;
    }
}
