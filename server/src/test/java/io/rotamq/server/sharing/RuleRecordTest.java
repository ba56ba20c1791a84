package io.rotamq.server.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.config.sharing.SharingRule;
import io.rotamq.core.port.GroupOption;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stored rules mean the same before and after an upgrade, and to older nodes. */
class RuleRecordTest {
    @ParameterizedTest
    @CsvSource({
        "backlog.max-messages, auto, 100000, 0",
        "backlog.max-bytes, auto, 256MiB, 0",
        "backlog.max-lane-messages, auto, 10000, 0",
        "backlog.overflow, auto, slow, 0",
        "backlog.max-messages, 99999, 99999, 0",
        "backlog.overflow, reject_new, reject_new, 0",
        "backlog.max-messages, 100000, fixed:100000, 3",
        "backlog.max-bytes, 262144KiB, fixed:256MiB, 3",
        "backlog.overflow, SLOW, fixed:slow, 3"
    })
    void autoIsStoredAsReleasedAndOnlyALimitOfTheSameValueNeedsNewerNodes(
            String key, String written, String stored, int featureLevel) throws Exception {
        SharingRule rule = SharingRule.runtime(Map.of(key, written));
        GroupOption<?> option = rule.declarations().getFirst();

        assertThat(RuleRecord.encode(rule)).isEqualTo(Map.of(key, stored));
        assertThat(RuleRecord.decode(Map.of(key, stored))).isEqualTo(rule);
        assertThat(RuleRecord.featureLevel(rule, option)).isEqualTo(featureLevel);
    }
}
