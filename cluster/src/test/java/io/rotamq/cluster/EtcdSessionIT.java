package io.rotamq.cluster;

import static io.rotamq.cluster.Node.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.cluster.EtcdSettings.Login;
import io.rotamq.core.cluster.Outcome;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.Registry.Write;
import io.rotamq.testkit.process.EtcdProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** When a connection to etcd is kept, and when it is given up. */
class EtcdSessionIT {
    private static final Login LOGIN = new Login("broker", "secret");

    @TempDir private Path directory;

    @Test
    void renewsAnExpiredTokenWithoutReadingEverythingAgain() throws IOException {
        Path key = Files.writeString(directory.resolve("jwt.key"), "0123456789abcdef");
        String jwt = "--auth-token=jwt,sign-method=HS256,ttl=2s,priv-key=" + key;
        try (EtcdProcess etcd = EtcdProcess.start(directory, jwt, "--bcrypt-cost=4");
                EtcdUser root = EtcdUser.of(etcd)) {
            root.requireUser("broker", "secret", Node.PREFIX);
            try (Node node = Node.of(settings(LOGIN, etcd.endpoint()))) {
                until(() -> node.put("a", "1", true) > 0 && etcd.output().contains("is expired"));
                node.put("a", "2", true);
                until(() -> node.replica.values().equals(Map.of("a", "2")));
                assertThat(node.replica.outdated()).isEmpty();
            }
        }
    }

    @Test
    void toleratesAUserWhileAuthenticationIsOffAndLogsInWhenItIsSwitchedOn() {
        try (Warnings log = new Warnings();
                EtcdProcess etcd = EtcdProcess.start(directory, "--bcrypt-cost=4");
                EtcdUser root = EtcdUser.of(etcd);
                Node node = Node.of(settings(LOGIN, etcd.endpoint()))) {
            node.put("a", "1", true);
            assertThat(log.text()).contains("authentication switched off").doesNotContain("secret");
            root.requireUser("broker", "secret", Node.PREFIX);
            node.put("a", "2", true);
            until(() -> node.replica.values().equals(Map.of("a", "2")));
            assertThat(node.replica.outdated()).isEmpty();
        }
    }

    /**
     * A CONNECT makes a conditional put, a SUBSCRIBE a plain one, and a session's end a removal.
     */
    @ParameterizedTest
    @EnumSource
    void whatAFullEtcdTakesDoesNotFailWithWhatItRefuses(EtcdGate.Full rule) {
        try (EtcdProcess etcd = EtcdProcess.start(directory);
                EtcdGate gate = EtcdGate.before(etcd);
                Node node = Node.of(gate.endpoint())) {
            List<Long> revisions =
                    IntStream.range(0, 20).mapToObj(i -> node.put("old" + i, "1", false)).toList();
            gate.full = rule;
            until(node.write(Write.put("first", "1", false))::isFailed);

            List<Outcome> plain = new ArrayList<>();
            List<Outcome> conditional = new ArrayList<>();
            List<Outcome> removals = new ArrayList<>();
            for (int i = 0; i < revisions.size(); i++) {
                plain.add(node.write(Write.put("plain" + i, "1", false)));
                conditional.add(node.write(new Write("new" + i, "1", Registry.ABSENT, false)));
                removals.add(node.write(new Write("old" + i, null, revisions.get(i), false)));
            }
            until(() ->
                    Stream.of(plain, conditional, removals)
                            .flatMap(List::stream)
                            .allMatch(Outcome::isTold));

            assertThat(removals).allMatch(Outcome::isWritten);
            assertThat(conditional)
                    .allMatch(
                            rule == EtcdGate.Full.IGNORING_NESTED_PUTS
                                    ? Outcome::isWritten
                                    : Outcome::isFailed);
            assertThat(plain).allMatch(Outcome::isFailed);
            assertThat(node.registry.writeRefusal()).contains("database space exceeded");
            assertThat(node.replica.outdated()).isEmpty();

            gate.full = null;
            until(() -> node.registry.writeRefusal() == null);
            node.put("later", "1", false);
        }
    }

    /** The gate withholds progress replies, as newer etcd does, until the watch has started. */
    @Test
    void anIdleWatchStartsAtTheSnapshotsRevisionAndSoGetsProgressReplies() {
        List<Long> events = new CopyOnWriteArrayList<>();
        AtomicInteger replies = new AtomicInteger();
        try (EtcdProcess etcd = EtcdProcess.start(directory);
                EtcdGate gate = EtcdGate.before(etcd)) {
            gate.watchSays =
                    response -> {
                        response.getEventsList()
                                .forEach(each -> events.add(each.getKv().getModRevision()));
                        if (response.getCreated() || response.getEventsCount() > 0) {
                            return response;
                        }
                        if (events.isEmpty()) {
                            return null;
                        }
                        replies.incrementAndGet();
                        return response;
                    };
            try (Node node = Node.of(settings(null, gate.endpoint()))) {
                until(() -> replies.get() > 0);
                assertThat(events).containsExactly(node.registry.statistics().revision());
                assertThat(node.replica.outdated()).isEmpty();
            }
        }
    }

    /** The lease is longer than the test waits, so its end cannot be what moves the node. */
    @Test
    void anUnansweredKeepAliveMovesToTheNextEndpointLongBeforeTheLeaseEnds() {
        try (EtcdProcess etcd = EtcdProcess.start(directory);
                EtcdGate gate = EtcdGate.before(etcd)) {
            gate.silentKeepAlive = true;
            try (Node node = Node.of(settings(null, gate.endpoint(), etcd.endpoint()))) {
                long lease = node.registry.statistics().lease();
                until(() -> etcd.endpoint().endsWith(node.registry.statistics().endpoint()));
                node.put("a", "1", true);
                assertThat(node.registry.statistics().lease()).isEqualTo(lease);
            }
        }
    }

    @Test
    @Tag("full")
    void keepsItsLeaseWhenTheLeaderFreezes() {
        List<EtcdProcess> members = EtcdProcess.cluster(directory, 3);
        String a = members.get(0).endpoint();
        String b = members.get(1).endpoint();
        String c = members.get(2).endpoint();
        try (Node first = Node.of(a, b, c);
                Node second = Node.of(b, c, a);
                Node third = Node.of(c, a, b)) {
            members.stream().filter(EtcdSessionIT::isLeader).findFirst().orElseThrow().suspend();
            Awaitility.await()
                    .during(Duration.ofSeconds(10))
                    .atMost(Duration.ofSeconds(15))
                    .untilAsserted(() ->
                            assertThat(List.of(first, second, third))
                                    .allMatch(node -> node.replica.leasesLost() == 0));
            assertThat(List.of(first, second, third)).allMatch(Node::isServing);
        } finally {
            members.forEach(EtcdProcess::close);
        }
    }

    private static boolean isLeader(EtcdProcess member) {
        return new Etcdctl(member).run("endpoint", "status").contains("true");
    }

    private static EtcdSettings settings(@Nullable Login login, String... endpoints) {
        return new EtcdSettings(
                List.of(endpoints), null, login, Node.PREFIX, 60, Duration.ofSeconds(10));
    }
}
