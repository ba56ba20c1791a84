package io.rotamq.worker;

import io.rotamq.worker.store.StoreIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What a member of a share group asks of RotaMQ, in the user properties of its SUBSCRIBE. Other
 * brokers ignore them. Immutable.
 */
public final class GroupOptions {
    /** No request. */
    public static final GroupOptions DEFAULT = new GroupOptions(List.of());

    private final List<Map.Entry<String, String>> userProperties;

    private GroupOptions(List<Map.Entry<String, String>> userProperties) {
        this.userProperties = List.copyOf(userProperties);
    }

    /**
     * In a {@code key_shared} group, takes only the keys that match one of these patterns, in which
     * {@code *} and {@code ?} are wildcards.
     */
    public GroupOptions withKeyFilters(String... patterns) {
        if (patterns.length == 0) {
            throw new IllegalArgumentException("no key filter given: use * for all keys");
        }
        return with("key-filter", patterns);
    }

    /**
     * Gives a new group this type. It is durable if its stream has {@code client-subscriptions},
     * and otherwise plain. An existing group of another type refuses the subscription.
     */
    public GroupOptions withType(SubscriptionType type) {
        return with("subscription-type", type.name().toLowerCase(Locale.ROOT));
    }

    /**
     * Asks for a {@code key_shared} group that keeps order by {@code topic}, {@code topic-level:N},
     * {@code client-id} or {@code user-property:NAME}. A group with another key refuses the
     * subscription. Without this, a new plain group uses the publisher's user property {@code key},
     * or else its client identifier.
     */
    public GroupOptions withRoutingKey(String key) {
        return with("subscription-key", key);
    }

    /**
     * Where a group that {@link #withType} declares begins: {@code earliest}, {@code latest}, an
     * offset, a time or an age such as {@code 1h}.
     */
    public GroupOptions withStart(String start) {
        return with("start", start);
    }

    /**
     * Asks a durable group for each job's {@linkplain io.rotamq.worker.event.Message#time() time}
     * and {@linkplain io.rotamq.worker.event.Message#publisher() publisher}.
     */
    public GroupOptions withJobDetails() {
        return with("rotamq-job", "details");
    }

    /**
     * Moves a durable group to this worker's store from those with these ids. The broker names the
     * id when it refuses a second store, and allows the move while the group has no other worker.
     */
    public GroupOptions withReplacedDatabases(String... ids) {
        return with(StoreIdentity.REPLACES, ids);
    }

    private GroupOptions with(String name, String... values) {
        List<Map.Entry<String, String>> changed = new ArrayList<>(userProperties);
        changed.removeIf(property -> property.getKey().equals(name));
        Stream.of(values).forEach(value -> changed.add(Map.entry(name, value)));
        return new GroupOptions(changed);
    }

    List<Map.Entry<String, String>> userProperties() {
        return userProperties;
    }
}
