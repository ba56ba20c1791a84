package io.rotamq.server.group;

import io.rotamq.core.share.Group;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.server.api.ApiException;
import io.rotamq.server.api.ApiRequest;
import io.rotamq.server.api.resource.Refusals;
import java.util.Objects;

/** Identifies a share group, which need not exist. */
record GroupName(String share, String filter) {
    static GroupName of(Group group) {
        return new GroupName(group.shareName(), group.filter().toString());
    }

    static GroupName of(SubscriptionFilter group) {
        return new GroupName(String.valueOf(group.shareName()), group.filter().toString());
    }

    static GroupName of(ApiRequest request) throws ApiException {
        return new GroupName(
                share(request), Refusals.parseFilter(request.required("filter")).toString());
    }

    static String share(ApiRequest request) throws ApiException {
        String share = request.required("share");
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
}
