package io.rotamq.core.stream;

import io.rotamq.core.stream.model.SubscriptionDefinition;
import io.rotamq.core.stream.model.SubscriptionDefinition.Change;
import io.rotamq.core.stream.model.SubscriptionType;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** A subscription's former filters and its change, as names and values of a stored definition. */
final class ChangeFields {
    private static final String FORMER_FILTER = "former-filter";

    /** The filter comes last, because it may contain spaces. */
    private static final String CHANGE = "change";

    private static final String ENDS = "change-ends";

    private ChangeFields() {}

    static List<Map.Entry<String, String>> of(SubscriptionDefinition subscription) {
        List<Map.Entry<String, String>> fields = new ArrayList<>();
        subscription
                .formerFilters()
                .forEach(each -> fields.add(Map.entry(FORMER_FILTER, each.toString())));
        Change change = subscription.change();
        if (change != null) {
            fields.add(
                    Map.entry(
                            CHANGE,
                            "%s %s %s %s"
                                    .formatted(
                                            change.stream(),
                                            change.type().name(),
                                            change.retires(),
                                            change.filter())));
        }
        if (change != null && change.isSealed()) {
            fields.add(
                    Map.entry(
                            ENDS,
                            change.ends().stream()
                                    .map(String::valueOf)
                                    .collect(Collectors.joining(" "))));
        }
        return fields;
    }

    /** With one field of {@link #of}; other names change nothing. */
    static SubscriptionDefinition apply(SubscriptionDefinition to, String name, String value) {
        List<TopicFilter> former = new ArrayList<>(to.formerFilters());
        Change change = to.change();
        if (name.equals(FORMER_FILTER)) {
            former.add(filter(value));
        } else if (name.equals(CHANGE)) {
            String[] words = value.split(" ", 4);
            change =
                    new Change(
                            words[0],
                            filter(words[3]),
                            SubscriptionType.valueOf(words[1]),
                            Boolean.parseBoolean(words[2]),
                            List.of());
        } else if (name.equals(ENDS) && change != null) {
            change = change.sealedAt(Arrays.stream(value.split(" ")).map(Long::valueOf).toList());
        }
        return to.withChange(former, change);
    }

    private static TopicFilter filter(String text) {
        return Optional.ofNullable(TopicFilter.parse(text))
                .orElseThrow(IllegalArgumentException::new);
    }
}
