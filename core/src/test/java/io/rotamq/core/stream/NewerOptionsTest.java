package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.core.port.DeliveryRate;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.KeyAffinity;
import io.rotamq.core.port.OptionType;
import io.rotamq.core.stream.catalog.NewerOptions;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.SubscriptionType;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A node of an earlier release would ignore some options, and give jobs up early. */
class NewerOptionsTest {

    static List<Arguments> options() {
        GroupOptions base = GroupOptions.DEFAULTS;
        return List.of(
                Arguments.of("retry-for", base.with(GroupOption.RETRY_FOR, OptionType.FOREVER)),
                Arguments.of("affinity", base.with(GroupOption.AFFINITY, KeyAffinity.NONE)),
                Arguments.of("keep", base.with(GroupOption.KEEP, 60_000L)),
                Arguments.of("max-running", base.with(GroupOption.MAX_RUNNING, 5)),
                Arguments.of(
                        "max-rate", base.with(GroupOption.MAX_RATE, new DeliveryRate(5, 1_000))));
    }

    @ParameterizedTest
    @MethodSource("options")
    void areRefusedUntilEveryNodeKnowsThemButMayBeKeptOrRemoved(String key, GroupOptions options)
            throws StreamException {
        Catalog without = catalog(GroupOptions.DEFAULTS);
        Catalog with = catalog(options);

        assertThatThrownBy(() -> refuse(with, without))
                .hasMessageContaining(key + " needs a newer RotaMQ on every node; upgrade old");
        refuse(catalog(options), with);
        refuse(without, with);
    }

    private static void refuse(Catalog after, Catalog before) throws StreamException {
        NewerOptions.refuse(after, before, _ -> List.of("old"));
    }

    private static Catalog catalog(GroupOptions options) {
        return new Catalog(List.of())
                .with(
                        StreamWorld.stream(
                                1,
                                Retention.FOREVER,
                                StreamWorld.subscription(
                                        "billing", SubscriptionType.KEY_SHARED, options)));
    }
}
