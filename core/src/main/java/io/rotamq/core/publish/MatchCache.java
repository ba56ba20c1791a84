package io.rotamq.core.publish;

import io.rotamq.core.index.TopicCache;
import io.rotamq.core.session.Routes;
import io.rotamq.mqtt.topic.TopicName;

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
        Routes.Match cached = cache.get(topic, routes.epoch());
        if (cached != null) {
            return cached;
        }
        Routes.Match match = routes.match(topic);
        cache.put(topic, match, BYTES_PER_GROUP * match.groups().length);
        return match;
    }
}
