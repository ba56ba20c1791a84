package io.rotamq.server.group.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.config.sharing.SharingRule;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stored rules mean the same before and after an upgrade, and to older nodes. */
class RuleRecordTest {
    @ParameterizedTest
    @CsvSource({
        "backlog.max-messages, auto, 100000",
        "backlog.max-bytes, auto, 256MiB",
        "backlog.max-lane-messages, auto, 10000",
        "backlog.overflow, auto, slow",
        "backlog.max-messages, 99999, 99999",
        "backlog.overflow, reject_new, reject_new",
        "backlog.max-messages, 100000, fixed:100000",
        "backlog.max-bytes, 262144KiB, fixed:256MiB",
        "backlog.overflow, SLOW, fixed:slow"
    })
    void autoIsStoredAsReleasedAndALimitOfTheSameValueHasAMark(
            String key, String written, String stored) throws Exception {
        SharingRule rule = SharingRule.runtime(Map.of(key, written));

        assertThat(RuleRecord.encode(rule)).isEqualTo(Map.of(key, stored));
        assertThat(RuleRecord.decode(Map.of(key, stored))).isEqualTo(rule);
    }
}
