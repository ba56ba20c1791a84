package io.rotamq.config.sharing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.config.Configurations;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.Glob;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.GroupSettings.OnReject;
import io.rotamq.core.port.GroupSettings.StrategyName;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sharing rules that are set at runtime, and how they combine with those of the file. */
class RuntimeRulesTest {
    private static final Glob A = new Glob("a*");
    private static final Glob ANY = Glob.ANY;

    @TempDir Path directory;
    private SharingRules rules;

    @BeforeEach
    void read() throws Exception {
        rules =
                Configurations.ofFile(
                                directory,
                                """
                                sharing:
                                  default-strategy: random
                                  rules:
                                    - share: a*
                                      offline-members: keep
                                """)
                        .sharing()
                        .rules();
    }

    @Test
    void precedeTheRulesOfTheFileNewestFirst() throws Exception {
        set(Map.of("share", "a*", "filter", "t/*", "strategy", "sticky"));
        assertThat(strategy("ab", "t/1")).isEqualTo(StrategyName.STICKY);
        assertThat(strategy("ab", "x")).isEqualTo(StrategyName.RANDOM);

        set(Map.of("filter", "t/1", "strategy", "failover"));

        assertThat(strategy("ab", "t/1")).isEqualTo(StrategyName.FAILOVER);
        assertThat(strategy("ab", "t/2")).isEqualTo(StrategyName.STICKY);
        assertThat(rules.runtime()).extracting(SharingRule::share).containsExactly(ANY, A);
    }

    @Test
    void keepWhatTheFileAndOlderRulesSetAndTheyDoNot() throws Exception {
        set(Map.of("share", "ab", "max-attempts", "5", "enabled", "false"));

        set(Map.of("filter", "t", "strategy", "sticky"));

        GroupSettings settings = rules.settingsOf("ab", "t");
        assertThat(settings.choice().strategy()).isEqualTo(StrategyName.STICKY);
        assertThat(settings.retry().maximumAttempts()).isEqualTo(5);
        assertThat(settings.offlineWorkers()).isEqualTo(OfflineWorkers.KEEP);
        assertThat(rules.enabled("ab", "t")).isFalse();
    }

    @Test
    void mayDeadLetterRejectionsWithoutATopic() throws Exception {
        set(Map.of("share", "ab", "on-reject", "dead_letter"));

        assertThat(rules.settingsOf("ab", "t").get(GroupOption.ON_REJECT))
                .isEqualTo(OnReject.DEAD_LETTER);
    }

    @Test
    void replaceTheOneWithTheSamePatternsOrAddToIt() throws Exception {
        set(Map.of("share", "a*", "strategy", "sticky", "max-members", "3"));

        merge(Map.of("share", "a*", "strategy", "failover"));
        GroupSettings merged = rules.settingsOf("ab", "t");
        assertThat(merged.choice().strategy()).isEqualTo(StrategyName.FAILOVER);
        assertThat(merged.maximumWorkers()).isEqualTo(3);

        set(Map.of("share", "a*", "strategy", "local"));
        GroupSettings replaced = rules.settingsOf("ab", "t");
        assertThat(replaced.choice().strategy()).isEqualTo(StrategyName.LOCAL);
        assertThat(replaced.maximumWorkers()).isEqualTo(1_000_000);
        assertThat(rules.runtime()).hasSize(1);
    }

    @Test
    void changeTheDefaultThatRulesFollowInWhatTheyLeaveOut() throws Exception {
        set(Map.of("strategy", "hash_topic"));

        assertThat(strategy("b", "t")).isEqualTo(StrategyName.HASH_TOPIC);
        assertThat(strategy("ab", "t")).isEqualTo(StrategyName.HASH_TOPIC);
        assertThat(rules.settingsOf("ab", "t").offlineWorkers()).isEqualTo(OfflineWorkers.KEEP);
        assertThat(rules.settingsOf("ab", "t").rule())
                .isEqualTo("sharing.rules[1] (share a*, filter *)");
        assertThat(rules.defaults().rule()).isEqualTo("default, changed while running");
    }

    @Test
    void leaveNothingBehindWhenReset() throws Exception {
        SharingRules configured = rules;
        set(Map.of("share", "a*", "strategy", "sticky"));
        set(Map.of("strategy", "local"));

        rules = rules.without(A, ANY).orElseThrow();
        assertThat(strategy("ab", "t")).isEqualTo(StrategyName.LOCAL);
        rules = rules.without(ANY, ANY).orElseThrow();

        assertThat(rules).isEqualTo(configured);
        assertThat(rules.without(A, ANY)).as("the file's own").isEmpty();
    }

    @Test
    void showTheirOptionsInTheSyntaxOfTheFile() throws Exception {
        set(
                Map.of(
                        "share", "g",
                        "key", "topic-level:2",
                        "backlog.max-bytes", "65536",
                        "backlog.slow-limit", "90s"));

        assertThat(rules.runtime().getFirst().explicitOptions())
                .hasToString(
                        "{share=g, key=topic-level:2, backlog={max-bytes=64KiB, slow-limit=90s}}");
    }

    @Test
    void areBoundedInNumber() throws Exception {
        List<SharingRule> earlier = new ArrayList<>();
        for (int i = 0; i < 999; i++) {
            earlier.add(SharingRule.runtime(Map.of("share", "g" + i, "strategy", "sticky")));
        }
        rules = rules.withRuntimeRules(earlier);
        set(Map.of("share", "the-last", "strategy", "sticky"));

        assertThatThrownBy(() -> set(Map.of("share", "one-more", "strategy", "sticky")))
                .isInstanceOf(ConfigurationException.class)
                .hasMessage(
                        "request: share: 1000 rules are set already: reset one, or write them in"
                                + " the file");
        set(Map.of("share", "g5", "strategy", "local"));
        assertThat(strategy("g5", "t")).isEqualTo(StrategyName.LOCAL);
    }

    private void set(Map<String, String> texts) throws ConfigurationException {
        rules = rules.with(SharingRule.runtime(texts), false);
    }

    private void merge(Map<String, String> texts) throws ConfigurationException {
        rules = rules.with(SharingRule.runtime(texts), true);
    }

    private StrategyName strategy(String share, String filter) {
        return rules.settingsOf(share, filter).choice().strategy();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a\0b", "half \uD83D of a pair"})
    void doNotTakePatternsThatNoClientCanMatch(String pattern) {
        assertThatThrownBy(() -> SharingRule.runtime(Map.of("filter", pattern)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("the pattern is not a valid MQTT string");
    }

    /** As in a cluster, where others set them. */
    @Test
    void areReplacedByOthersHoweverManyThereAre() throws Exception {
        set(Map.of("share", "mine", "strategy", "sticky"));
        List<SharingRule> agreed = new ArrayList<>();
        agreed.add(SharingRule.runtime(Map.of("strategy", "local")));
        for (int i = 0; i < 1_001; i++) {
            agreed.add(SharingRule.runtime(Map.of("share", "s" + i, "strategy", "failover")));
        }
        agreed.add(SharingRule.runtime(Map.of("share", "s*", "max-members", "3")));

        rules = rules.withRuntimeRules(agreed);

        assertThat(strategy("mine", "t")).isEqualTo(StrategyName.LOCAL);
        assertThat(strategy("s7", "t")).isEqualTo(StrategyName.FAILOVER);
        assertThat(rules.settingsOf("s7", "t").maximumWorkers()).isEqualTo(3);
        assertThat(rules.runtime()).hasSize(1_002);
        assertThat(rules.runtime().getFirst().share()).isEqualTo(new Glob("s*"));
    }
}
