package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.AccessToken;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.stream.model.GroupType;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Workers whose tokens last five seconds, in groups that allow one attempt. */
class ExpiredLoginTest {
    private final StreamWorld world =
            new StreamWorld() {
                @Override
                Authenticator authenticator() {
                    return (_, _) ->
                            new Authenticator.Result.Accepted(
                                    new AccessToken("user", wall() + 5_000, 0));
                }
            };

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aConnectionThatEndsWithItsTokenCostsNoAttempt(boolean durable) {
        GroupOptions options = GroupOptions.DEFAULTS.with(GroupOption.MAX_ATTEMPTS, 1);
        if (durable) {
            world.declare(GroupType.SHARED, 1, options);
        } else {
            world.node.regroup((_, _) -> GroupSettings.of("test", options, Set.of()));
        }
        StreamClient worker = world.connect("w", 10, 3_600);
        worker.subscribe(StreamWorld.GROUP, 1);
        world.settle();
        world.publish(1, "k");

        for (int i = 0; i < 3; i++) {
            world.pass(7_000);
            assertThat(worker.isClosed()).isTrue();
            worker = world.connect("w", 10, 3_600);
            world.settle();

            assertThat(worker.payloads()).containsExactly("k:0");
        }
    }
}
