package io.rotamq.config.bridge;

import static io.rotamq.config.parser.ValueTypes.quoted;

import io.rotamq.config.bridge.TopicMapping.Direction;
import io.rotamq.config.bridge.TopicMapping.Side;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.RawValue;
import io.rotamq.config.parser.Schema;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import io.rotamq.core.stream.model.TopicFilters;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Reads the {@code topics} of a bridge. */
final class TopicOptions {

    private static final Pattern SHARED = Pattern.compile("(?s)\\$(share|queue)/.*");
    private static final Pattern SYSTEM = Pattern.compile("(?s)\\$SYS(/.*)?");

    private static final Setting<String> PATTERN =
            Setting.of(
                    "pattern",
                    ValueTypes.text(),
                    "",
                    "A topic filter. Each side subscribes to its prefix followed by it. Without it,"
                            + " the two prefixes map one topic.");
    private static final Setting<Direction> DIRECTION =
            Setting.of(
                    "direction",
                    ValueTypes.choice(Direction.class),
                    "out",
                    "`out` is towards the remote broker.");
    private static final Setting<Integer> QOS =
            Setting.of(
                    "qos",
                    NumericTypes.integer(0, 2),
                    "1",
                    "The highest QoS at which messages cross. 2 becomes 1.");
    private static final Setting<String> LOCAL_PREFIX =
            Setting.of("local-prefix", ValueTypes.text(), "", "What the topics begin with here.");
    private static final Setting<String> REMOTE_PREFIX =
            Setting.of(
                    "remote-prefix",
                    ValueTypes.text(),
                    "",
                    "What they begin with at the remote broker.");
    private static final Setting<String> SHARE =
            Setting.of(
                    "share",
                    ValueTypes.text(),
                    "",
                    "With `direction: in`, the bridge joins the remote broker's group of this"
                            + " name.");

    static final Schema SCHEMA =
            Schema.of(List.of(PATTERN, DIRECTION, QOS, LOCAL_PREFIX, REMOTE_PREFIX, SHARE));

    private TopicOptions() {}

    /** The entries' mappings; warnings go to {@code bridge}. */
    static List<TopicMapping> read(Values bridge, List<RawValue.Entry> entries)
            throws ConfigurationException {
        List<TopicMapping> mappings = new ArrayList<>();
        for (RawValue.Entry entry : entries) {
            TopicMapping mapping = read(bridge.with(entry.assigned()), entry);
            for (TopicMapping earlier : mappings) {
                warnOfOverlap(bridge, entry, earlier, mapping);
            }
            mappings.add(mapping);
        }
        return mappings;
    }

    private static TopicMapping read(Values values, RawValue.Entry entry)
            throws ConfigurationException {
        if (values.get(PATTERN).isEmpty()
                && (values.get(LOCAL_PREFIX).isEmpty() || values.get(REMOTE_PREFIX).isEmpty())) {
            throw ConfigurationException.at(
                    entry.origin(),
                    entry.name(),
                    "pattern is required, unless local-prefix and remote-prefix map one topic");
        }
        if (values.get(QOS) == 2) {
            values.warn(QOS, "a bridge carries QoS 2 as QoS 1, so a message may arrive twice");
        }
        String share = values.get(SHARE);
        TopicMapping mapping =
                new TopicMapping(
                        values.get(DIRECTION),
                        Math.min(1, values.get(QOS)),
                        side(values, LOCAL_PREFIX),
                        side(values, REMOTE_PREFIX),
                        share.isEmpty() ? null : share);
        if (!share.isEmpty() && mapping.direction() != Direction.IN) {
            throw values.conflict(SHARE, "needs direction: in");
        }
        if (share.contains("/") || SubscriptionFilter.parse(mapping.remoteSubscription()) == null) {
            throw values.conflict(SHARE, quoted(share) + " is not a share name");
        }
        if (mapping.direction() != Direction.OUT
                && SYSTEM.matcher(mapping.local().filter().toString()).matches()) {
            throw ConfigurationException.at(
                    entry.origin(),
                    entry.name(),
                    "only this broker publishes under its $SYS; set another local-prefix");
        }
        return mapping;
    }

    private static Side side(Values values, Setting<String> prefixSetting)
            throws ConfigurationException {
        String prefix = values.get(prefixSetting);
        String pattern = values.get(PATTERN);
        if (prefix.contains("+") || prefix.contains("#")) {
            throw values.conflict(prefixSetting, quoted(prefix) + " has a wildcard");
        }
        if (!pattern.isEmpty() && TopicFilter.parse(pattern) == null) {
            throw values.conflict(PATTERN, quoted(pattern) + " is not a topic filter");
        }
        Setting<String> blamed = prefix.isEmpty() ? PATTERN : prefixSetting;
        TopicFilter filter = TopicFilter.parse(prefix + pattern);
        if (filter == null) {
            throw values.conflict(
                    blamed,
                    quoted(prefix + pattern) + " is not a topic filter; end the prefix with /");
        }
        if (SHARED.matcher(prefix + pattern).matches()) {
            throw values.conflict(
                    blamed, "names a group; to join one at the remote broker, use share");
        }
        return new Side(prefix, filter);
    }

    private static void warnOfOverlap(
            Values values, RawValue.Entry entry, TopicMapping earlier, TopicMapping later) {
        TopicFilter other = earlier.remote().filter();
        if (!TopicFilters.overlap(other, later.remote().filter())) {
            return;
        }
        if (earlier.direction() != Direction.OUT && later.direction() != Direction.OUT) {
            values.warn(
                    entry, "overlaps " + other + ", so the remote broker may send a message twice");
        } else if (earlier.share() != null || later.share() != null) {
            values.warn(
                    entry,
                    "overlaps "
                            + other
                            + ", so the remote group may send back what the bridge has published");
        }
    }
}
