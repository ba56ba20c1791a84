package io.rotamq.core.publish.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.memory.budget.SessionMemory;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.KeyFilter;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.CoreSettings.Overlap;
import io.rotamq.core.port.Meter;
import io.rotamq.core.port.SharingSettings;
import io.rotamq.core.session.NonSharedSubscriptionIndex;
import io.rotamq.core.session.QuietPort;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.Subscription;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class RoutesTest {
    private static final int CROWD = 100_000;
    private static final TopicName TOPIC = TopicName.of("t");

    private final Routes routes = new Routes(SharingSettings.DEFAULTS, 2, 3);
    private final NonSharedSubscriptionIndex plain =
            new NonSharedSubscriptionIndex(routes, 1, Overlap.MERGE, 3, Authorizer.ALLOW_ALL);
    private final MemoryBudget memory = new MemoryBudget(1 << 20);
    private final Session session =
            new Session(
                    "client",
                    new QuietPort(CoreSettings.defaults(2), memory, new Meter(), List.of()),
                    routes,
                    plain,
                    Objects.requireNonNull(SessionMemory.reserve("client", memory)));

    @Test
    void aJoinToAGroupThatIsThereInvalidatesNothing() {
        join("$share/g/t");
        long epoch = routes.epoch();
        Worker second = join("$share/g/t");
        assertThat(routes.epoch()).isEqualTo(epoch);
        assertThat(routes.leave(second)).isFalse();
        assertThat(routes.epoch()).isEqualTo(epoch);
        join("$share/h/t");
        assertThat(routes.epoch()).isGreaterThan(epoch);
    }

    @Test
    void findsGroupsByIdentity() {
        Worker worker = join("$share/g/t");
        join("$share/g/t/#");
        join("$queue/t");
        assertThat(routes.groups()).isEqualTo(3);
        assertThat(routes.group("g", filter("t"))).isSameAs(worker.group());
        assertThat(routes.group("$queue", filter("t"))).isNotNull();
        assertThat(routes.group("h", filter("t"))).isNull();
        assertThat(routes.leave(worker)).isTrue();
        assertThat(routes.group("g", filter("t"))).isNull();
        List<String> left = new ArrayList<>();
        routes.forEachGroup(group -> left.add(group.toString()));
        assertThat(left).containsExactlyInAnyOrder("$share/g/t/#", "$share/$queue/t");
        assertThat(routes.match(TOPIC).groups()).hasSize(2);
    }

    @Test
    void aNewGroupTakesThePlaceOfOneThatEnded() {
        Worker first = join("$share/g/t");
        routes.leave(first);
        Worker second = join("$share/g/t");
        assertThat(second.group()).isNotSameAs(first.group());
        assertThat(routes.match(TOPIC).groups()).containsExactly(second.group());
    }

    /** If each change cost as much as the filter has groups, this would take minutes. */
    @Test
    void aFilterCanHaveVeryManyGroups() {
        assertTimeout(
                Duration.ofSeconds(20),
                () -> {
                    List<Worker> workers = new ArrayList<>();
                    for (int i = 0; i < CROWD; i++) {
                        workers.add(join("$share/g" + i + "/t"));
                    }
                    Group[] matched = routes.match(TOPIC).groups();
                    assertThat(matched).hasSize(CROWD);
                    assertThat(matched[77]).isSameAs(workers.get(77).group());
                    for (Worker worker : workers) {
                        assertThat(routes.leave(worker)).isTrue();
                    }
                });
        assertThat(routes.groups()).isZero();
        assertThat(routes.match(TOPIC).isEmpty()).isTrue();
    }

    /** If each change cost as much as the filter has subscribers, this would take minutes. */
    @Test
    void aFilterCanHaveVeryManySubscribers() {
        assertTimeout(
                Duration.ofSeconds(20),
                () -> {
                    List<Subscription> subscriptions = new ArrayList<>();
                    for (int i = 0; i < CROWD; i++) {
                        Subscription subscription = subscription("t");
                        subscriptions.add(subscription);
                        plain.put(subscription, null);
                    }
                    assertThat(routes.match(TOPIC).shards()).isEqualTo(2);
                    for (int i = 0; i < CROWD; i++) {
                        Subscription again = subscription("t");
                        plain.put(again, subscriptions.get(i));
                        subscriptions.set(i, again);
                    }
                    for (Subscription subscription : subscriptions) {
                        plain.remove(subscription);
                    }
                });
        assertThat(routes.match(TOPIC).isEmpty()).isTrue();
    }

    @Test
    void subscribingAgainInvalidatesNothingOnOtherShards() {
        Subscription first = subscription("t");
        plain.put(first, null);
        long epoch = routes.epoch();
        Subscription again = subscription("t");
        plain.put(again, first);
        assertThat(routes.epoch()).isEqualTo(epoch);
        plain.remove(again);
        assertThat(routes.match(TOPIC).isEmpty()).isTrue();
    }

    private Worker join(String filter) {
        SubscriptionFilter parsed = Objects.requireNonNull(SubscriptionFilter.parse(filter));
        return routes.join(parsed, session, grant(), KeyFilter.ALL_KEYS);
    }

    private Subscription subscription(String filter) {
        SubscriptionFilter plain = new SubscriptionFilter(null, filter(filter));
        return new Subscription(session, plain, grant(), null, 0);
    }

    private Grant grant() {
        return Grant.of(1, false, false, 0, routes.nextGeneration());
    }

    private static TopicFilter filter(String text) {
        return Objects.requireNonNull(TopicFilter.parse(text));
    }
}
