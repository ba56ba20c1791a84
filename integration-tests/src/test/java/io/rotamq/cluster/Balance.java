package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** What was published against what came: nothing lost, nothing doubled. */
final class Balance {
    /** How long to look for what must not come; the soak waits longer. */
    static final Duration QUIET = Duration.ofMillis(Integer.getInteger("cluster.quiet", 500));

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private Balance() {}

    /** All of these together get each payload exactly once. */
    static void eachOnce(Collection<String> payloads, Consumer... members) {
        eachOnce(payloads, List.of(members));
    }

    static void eachOnce(Collection<String> payloads, List<Consumer> members) {
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(missing(payloads, members)).as("missing").isEmpty());
        Await.elapsed(QUIET);
        assertThat(beyond(payloads, members)).as("doubled or made up").isEmpty();
    }

    /** What did not come to any of them. */
    static Set<String> missing(Collection<String> payloads, List<Consumer> members) {
        Set<String> missing = new HashSet<>(payloads);
        members.forEach(member -> member.texts().forEach(missing::remove));
        return missing;
    }

    /** What came once more than it was published. */
    static List<String> beyond(Collection<String> payloads, List<Consumer> members) {
        Set<String> expected = new HashSet<>(payloads);
        List<String> beyond = new ArrayList<>();
        for (Consumer member : members) {
            for (String text : member.texts()) {
                if (!expected.remove(text)) {
                    beyond.add(text);
                }
            }
        }
        return beyond;
    }
}
