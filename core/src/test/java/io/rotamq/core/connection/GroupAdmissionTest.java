package io.rotamq.core.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.connection.GroupAdmission.Accepted;
import io.rotamq.core.connection.GroupAdmission.Decision;
import io.rotamq.core.connection.GroupAdmission.JoinRequest;
import io.rotamq.core.connection.GroupAdmission.Kind;
import io.rotamq.core.connection.GroupAdmission.Refused;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.choice.ChoiceRequest;
import io.rotamq.core.plaingroup.choice.ChosenType;
import io.rotamq.core.plaingroup.choice.ClientChoice;
import io.rotamq.core.plaingroup.choice.JoinTerms;
import io.rotamq.core.plaingroup.strategy.FakeRecipient;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.KeyFilter;
import io.rotamq.core.plaingroup.strategy.Recipient;
import io.rotamq.core.port.Clock;
import io.rotamq.core.port.SharingSettings;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.LinkedHashSet;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The registry's thread confirms an earlier worker while a shard decides about a later one. The
 * simulator runs each task whole, so here the confirmation is put before each read of a session.
 */
class GroupAdmissionTest {
    private static final SubscriptionFilter GROUP = SubscriptionFilter.parse("$share/g/t");

    @ParameterizedTest
    @CsvSource({
        "PLAIN, EXCLUSIVE, EXCLUSIVE, QUOTA_EXCEEDED",
        "DURABLE_EXCLUSIVE, EXCLUSIVE, EXCLUSIVE, QUOTA_EXCEEDED",
        "PLAIN, FAILOVER, EXCLUSIVE, IMPLEMENTATION_SPECIFIC_ERROR",
        "PLAIN, FAILOVER, FAILOVER, joins as earlier chose"
    })
    void aLaterWorkerYieldsWheneverTheEarlierOneIsConfirmed(
            Kind kind, ChosenType earlier, ChosenType later, String expected) {
        Set<String> outcomes = new LinkedHashSet<>();
        Race race;
        int reads = 0;
        do {
            race = new Race(kind, earlier, later);
            race.readsUntilConfirmed = ++reads;
            Decision decision = race.settle();
            if (race.earlier.isTentative()) {
                assertThat(decision).isNull();
            } else {
                outcomes.add(describe(decision == null ? race.settle() : decision));
            }
        } while (!race.earlier.isTentative());

        assertThat(reads).isGreaterThan(2);
        assertThat(outcomes).containsExactly(expected);
    }

    private static String describe(Decision decision) {
        return switch (decision) {
            case Refused refused -> refused.code().name();
            case Accepted accepted ->
                    accepted.choice() == null
                            ? "joins"
                            : "joins as " + accepted.choice().clientId() + " chose";
        };
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    /** Two tentative workers. */
    private static final class Race {
        private final Routes routes = new Routes(SharingSettings.DEFAULTS, 1, 1);
        private final JoinRequest request;
        private final Worker earlier;
        private final Worker later;
        private int readsUntilConfirmed;

        Race(Kind kind, ChosenType earlierType, ChosenType laterType) {
            request =
                    new JoinRequest(
                            GROUP, "later", 1, new ChoiceRequest.Asked(laterType, null), kind);
            earlier = join("earlier", earlierType, 1);
            later = join("later", laterType, 2);
        }

        Decision settle() {
            Clock clock = () -> 3;
            EventLoop loop = proxy(EventLoop.class, (_, _, _) -> clock);
            return new GroupAdmission(routes, loop, null).settle(request, later);
        }

        private Worker join(String clientId, ChosenType type, long revision) {
            ClientChoice choice =
                    request.kind() == Kind.PLAIN
                            ? new ClientChoice(type, null, revision, clientId)
                            : null;
            Grant grant =
                    Grant.of(1, false, false, 0, revision)
                            .withEnrollment(new JoinTerms(choice, true));
            Worker worker = routes.join(GROUP, session(clientId), grant, KeyFilter.ALL_KEYS);
            worker.joined(revision);
            return worker;
        }

        private Recipient session(String clientId) {
            Recipient session = new FakeRecipient(clientId, 1);
            return proxy(
                    Recipient.class,
                    (_, method, arguments) -> {
                        if (--readsUntilConfirmed == 0) {
                            confirmEarlier();
                        }
                        return method.invoke(session, arguments);
                    });
        }

        private void confirmEarlier() {
            Grant grant = earlier.grant();
            Grant confirmed = grant.withEnrollment(grant.terms().confirmed());
            earlier.group().workers().resubscribe(earlier, confirmed, KeyFilter.ALL_KEYS);
        }
    }
}
