package io.rotamq.core.publish;

import io.rotamq.core.durablegroup.source.GroupSources;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.publish.index.TopicCache;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.mqtt.topic.TopicName;
import java.util.Arrays;

/** Caches the routes of each topic until the node's subscriptions change. Owned by one shard. */
public final class MatchCache {
    private static final long BYTES_PER_GROUP = 8;

    private final Routes routes;
    private final TopicCache<Routes.Match> cache = new TopicCache<>();

    public MatchCache(Routes routes) {
        this.routes = routes;
    }

    Routes.Match match(TopicName topic) {
        // The epoch is read before the look-up, so a concurrent change invalidates the entry.
        Routes.Match cached = cache.get(topic, routes.epoch() + routes.sources().epoch());
        if (cached != null) {
            return cached;
        }
        Routes.Match match = withoutDurableSubscriptions(routes.match(topic));
        cache.put(topic, match, BYTES_PER_GROUP * match.groups().length);
        return match;
    }

    /** Those groups get the message from its stream. */
    private Routes.Match withoutDurableSubscriptions(Routes.Match match) {
        GroupSources sources = routes.sources();
        if (sources.epoch() == 0) {
            return match;
        }
        Group[] live = new Group[match.groups().length];
        int count = 0;
        for (Group group : match.groups()) {
            if (!sources.isBypassed(group.toString())) {
                live[count++] = group;
            }
        }
        return count == live.length
                ? match
                : new Routes.Match(match.shards(), match.peers(), Arrays.copyOf(live, count));
    }

    /** Uncached, and with the durable groups. */
    Routes.Match all(TopicName topic) {
        return routes.match(topic);
    }
}
