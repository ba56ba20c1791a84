package io.rotamq.core.stream.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class TopicFiltersTest {
    @Test
    void agreesWithMatchingEveryTopic() {
        List<TopicName> topics = paths(4, "a", "$s", "z").stream().map(TopicName::of).toList();
        Map<TopicFilter, Set<TopicName>> matches = new LinkedHashMap<>();
        for (String text : paths(3, "a", "$s", "+", "#")) {
            TopicFilter filter = TopicFilter.parse(text);
            if (filter != null) {
                matches.put(
                        filter,
                        topics.stream().filter(filter::matches).collect(Collectors.toSet()));
            }
        }

        matches.forEach((a, ofA) ->
                matches.forEach((b, ofB) -> {
                    assertThat(TopicFilters.overlap(a, b))
                            .as("%s overlaps %s", a, b)
                            .isEqualTo(!Collections.disjoint(ofA, ofB));
                    assertThat(TopicFilters.covers(a, b))
                            .as("%s covers %s", a, b)
                            .isEqualTo(ofA.containsAll(ofB));
                }));
    }

    private static List<String> paths(int depth, String... levels) {
        List<String> all = new ArrayList<>(List.of(levels));
        if (depth > 1) {
            paths(depth - 1, levels)
                    .forEach(prefix ->
                            Arrays.stream(levels).forEach(level -> all.add(prefix + "/" + level)));
        }
        return all;
    }
}
