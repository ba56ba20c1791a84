package io.rotamq.cluster;

import static io.rotamq.cluster.Node.until;
import static io.rotamq.cluster.Node.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.etcd.jetcd.api.WatchResponse;
import io.rotamq.core.cluster.Outcome;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.Registry.Write;
import io.rotamq.testkit.process.EtcdProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What goes wrong with a single etcd, or on the way to it. */
class EtcdFaultsIT {
    @TempDir private Path directory;
    private EtcdProcess etcd;

    @BeforeEach
    void start() {
        etcd = EtcdProcess.start(directory);
    }

    @AfterEach
    void stop() {
        etcd.close();
    }

    @Test
    void goesOnAfterEtcdWasKilledAndStartedAgain() {
        try (Node node = Node.of(etcd.endpoint())) {
            node.put("kept", "1", false);
            node.put("leased", "1", true);
            etcd.kill();
            within(Duration.ofSeconds(10), () -> !node.isServing());
            Outcome lost = node.write(Write.put("lost", "1", false));
            until(lost::isFailed);
            etcd.restart();
            until(node::isServing);
            until(() -> node.replica.snapshots() >= 2);
            node.put("later", "1", true);
            until(() -> node.replica.values().containsKey("later"));
            assertThat(node.replica.values()).containsEntry("kept", "1");
        }
    }

    @Test
    void findsThatEtcdBeganAgainWithNothing() {
        try (Node node = Node.of(etcd.endpoint())) {
            for (int i = 0; i < 20; i++) {
                node.put("key" + i, "1", i % 2 == 0);
            }
            until(() -> node.replica.values().size() == 20);
            long before = node.replica.revision();
            etcd.kill();
            etcd.wipe();
            etcd.restart();
            until(() -> node.replica.snapshots() >= 2);
            assertThat(node.replica.values()).isEmpty();
            assertThat(node.replica.revision()).isLessThan(before);
            assertThat(node.replica.leasesLost()).isEqualTo(1);
            node.put("new", "1", true);
            until(() -> node.replica.values().equals(Map.of("new", "1")));
        }
    }

    @Test
    void losesItsLeaseWhileEtcdStandsStill() {
        try (Node node = Node.of(etcd.endpoint())) {
            node.put("kept", "1", false);
            node.put("leased", "1", true);
            until(() -> node.replica.values().size() == 2);
            etcd.suspend();
            within(Duration.ofSeconds(10), () -> !node.isServing());
            pass(Duration.ofSeconds(5));
            assertThat(node.replica.outdated()).hasSize(1);
            assertThat(node.replica.leasesLost()).isZero();
            etcd.unsuspend();
            until(() -> node.replica.leasesLost() == 1 && node.replica.snapshots() >= 2);
            assertThat(node.replica.values()).isEqualTo(Map.of("kept", "1"));
            node.put("leased", "2", true);
            until(() -> node.replica.values().equals(Map.of("kept", "1", "leased", "2")));
        }
    }

    @Test
    void isToldAllThereIsAfterACompactionThatItMissed() {
        try (TcpRelay relay = TcpRelay.to(etcd.port());
                EtcdUser user = EtcdUser.of(etcd);
                Node node = Node.of("127.0.0.1:" + relay.port())) {
            node.put("old", "1", false);
            until(() -> node.replica.values().size() == 1);
            relay.refuse(true);
            long last = 0;
            for (int i = 0; i < 50; i++) {
                last = user.put(Node.PREFIX + "key" + i % 5, "" + i);
            }
            user.compact(last);
            relay.refuse(false);
            until(() -> node.replica.values().size() == 6);
            assertThat(node.replica.values()).containsEntry("key4", "49").containsEntry("old", "1");
            user.put(Node.PREFIX + "key4", "50");
            until(() -> "50".equals(node.replica.values().get("key4")));
        }
    }

    @Test
    void noticesAConnectionOnWhichNothingComes() {
        try (TcpRelay relay = TcpRelay.to(etcd.port());
                Node node = Node.of("127.0.0.1:" + relay.port())) {
            relay.hold(true);
            within(Duration.ofSeconds(10), () -> !node.isServing());
            until(() -> !node.replica.outdated().isEmpty());
            relay.hold(false);
            until(() -> node.isServing() && node.replica.snapshots() >= 2);
        }
    }

    @Test
    void noticesAWatchThatIsSilent() {
        try (EtcdGate gate = EtcdGate.before(etcd);
                Node node = Node.of(gate.endpoint())) {
            gate.watchSays = _ -> null;
            within(Duration.ofSeconds(30), () -> !node.replica.outdated().isEmpty());
            assertThat(node.replica.outdated()).containsExactly("watch: silent");
            assertThat(node.isServing()).isTrue();
            gate.watchSays = response -> response;
            until(() -> node.replica.snapshots() >= 2);
        }
    }

    /** Its stream lives, but nothing is told: what this node wrote itself does not come. */
    @Test
    void noticesAWatchThatLeavesOutWhatWasWritten() {
        try (EtcdGate gate = EtcdGate.before(etcd);
                Node node = Node.of(gate.endpoint())) {
            gate.watchSays = response -> WatchResponse.newBuilder(response).clearEvents().build();
            node.put("a", "1", false);
            within(Duration.ofSeconds(30), () -> !node.replica.outdated().isEmpty());
            assertThat(node.replica.outdated().getFirst()).contains("did not report");
            gate.watchSays = response -> response;
            until(() -> node.replica.values().equals(Map.of("a", "1")));
        }
    }

    /** etcd puts these answers and events into its stream from two queues, in either order. */
    @Test
    void takesAnAnswerAboutProgressThatEventsHaveOvertaken() {
        AtomicInteger answers = new AtomicInteger();
        try (EtcdGate gate = EtcdGate.before(etcd);
                Node node = Node.of(gate.endpoint())) {
            gate.watchSays =
                    response -> {
                        if (response.getEventsCount() > 0) {
                            return response;
                        }
                        answers.incrementAndGet();
                        WatchResponse.Builder late = WatchResponse.newBuilder(response);
                        late.getHeaderBuilder().setRevision(1);
                        return late.build();
                    };
            node.put("a", "1", false);
            until(() -> answers.get() >= 3);
            node.put("a", "2", false);
            until(() -> node.replica.values().equals(Map.of("a", "2")));
            assertThat(node.replica.outdated()).isEmpty();
        }
    }

    @Test
    void noticesAWatchThatIsCancelled() {
        try (EtcdGate gate = EtcdGate.before(etcd);
                Node node = Node.of(gate.endpoint())) {
            gate.watchSays =
                    response ->
                            WatchResponse.newBuilder(response)
                                    .setCanceled(true)
                                    .setCompactRevision(7)
                                    .build();
            until(() -> !node.replica.outdated().isEmpty());
            gate.watchSays = response -> response;
            assertThat(node.replica.outdated().getFirst()).isEqualTo("watch: compacted up to 7");
            node.put("a", "1", false);
            until(() -> node.replica.values().equals(Map.of("a", "1")));
        }
    }

    /** C122: the stream that keeps the lease alive ends as if all were well. */
    @Test
    void keepsItsLeaseThoughTheStreamEndedQuietly() {
        try (EtcdGate gate = EtcdGate.before(etcd);
                Node node = Node.of(gate.endpoint())) {
            node.put("leased", "1", true);
            gate.completeKeepAlives();
            until(() -> node.replica.snapshots() >= 2);
            pass(Duration.ofSeconds(2 * EtcdSettings.LEASE_SECONDS));
            assertThat(node.replica.values()).isEqualTo(Map.of("leased", "1"));
            assertThat(node.replica.leasesLost()).isZero();
            assertThat(node.read("leased").entry()).isNotNull();
        }
    }

    /** A large fleet's snapshot takes this long, and losing either would mean another one. */
    @Test
    void keepsItsLeaseAndItsWatchWhileACallbackTakesLong() {
        try (Node node = Node.of(etcd.endpoint())) {
            node.put("leased", "1", true);
            AtomicBoolean returned = new AtomicBoolean();
            node.registry.read(
                    "leased",
                    new Registry.Reading() {
                        @Override
                        public void found(Registry.Entry entry) {
                            pass(Duration.ofSeconds(2 * EtcdSettings.LEASE_SECONDS));
                            returned.set(true);
                        }

                        @Override
                        public void failed(String reason) {}
                    });
            until(returned::get);

            pass(Duration.ofSeconds(1));
            assertThat(node.read("leased").entry()).isNotNull();
            assertThat(node.replica.outdated()).isEmpty();
        }
    }

    @Test
    void noticesThatItsLeaseIsNotKeptAlive() {
        try (EtcdGate gate = EtcdGate.before(etcd);
                Node node = Node.of(gate.endpoint())) {
            gate.silentKeepAlive = true;
            until(() -> !node.replica.outdated().isEmpty());
            gate.silentKeepAlive = false;
            until(() -> node.isServing() && node.replica.snapshots() > 1);
            node.put("leased", "1", true);
        }
    }

    /** After an election, a member completes writes while an older keep-alive is still stuck. */
    @Test
    void doesNotUseAConnectionBeforeItsKeepAliveIsAnswered() {
        try (EtcdGate gate = EtcdGate.before(etcd)) {
            gate.silentKeepAlive = true;
            try (Node node = Node.begin(EtcdSettings.of(List.of(gate.endpoint())))) {
                var unanswered =
                        new Registry.State.Unreachable("the lease's keep-alive was not answered");
                until(() -> node.registry.state().equals(unanswered));
                assertThat(node.registry.statistics().connections()).isZero();
                assertThat(gate.ranges).hasValue(0);

                gate.silentKeepAlive = false;
                until(node::isServing);
                node.put("leased", "1", true);
            }
        }
    }

    @Test
    void tellsRequestsInFlightWhyTheirConnectionWasClosed() {
        try (EtcdGate gate = EtcdGate.before(etcd);
                Node node = Node.of(gate.endpoint())) {
            gate.holdTransactions = true;
            Outcome write = node.write(Write.put("a", "1", false));
            Outcome read = new Outcome();
            node.registry.read("a", read);
            until(() -> gate.held() == 2);

            gate.completeKeepAlives();

            until(() -> write.isTold() && read.isTold());
            assertThat(write.told())
                    .containsExactly("failed: UNAVAILABLE: lease: the stream ended");
            assertThat(read.told()).isEqualTo(write.told());
        }
    }

    /** What was given up, and arrives after a later write of the same key, is not done. */
    @Test
    void doesNotLetALateWriteOvertakeALaterOne() {
        try (EtcdGate gate = EtcdGate.before(etcd);
                Node node = Node.of(gate.endpoint())) {
            gate.holdTransactions = true;
            Outcome early = node.write(Write.put("a", "early", false));
            until(early::isFailed);
            gate.holdTransactions = false;
            until(() -> node.replica.snapshots() >= 2);
            node.put("a", "late", false);
            assertThat(gate.held()).isEqualTo(1);
            assertThat(gate.letHeldThrough()).noneMatch(each -> each.getSucceeded());
            assertThat(node.read("a").entry().value()).isEqualTo("late");
        }
    }

    @Test
    void failsOneWriteThatEtcdDoesNotTakeAndNoOther() {
        try (Node node = Node.of(etcd.endpoint())) {
            Outcome large = node.write(Write.put("large", "x".repeat(2 << 20), false));
            List<Outcome> others =
                    IntStream.range(0, 300)
                            .mapToObj(i -> node.write(Write.put("k" + i, "", false)))
                            .toList();
            until(() -> large.isTold() && others.stream().allMatch(Outcome::isTold));
            assertThat(large.isFailed()).isTrue();
            assertThat(others).allMatch(Outcome::isWritten);
            assertThat(node.replica.outdated()).isEmpty();
        }
    }

    /** Begun before etcd is there, it waits and says so. */
    @Test
    void waitsForEtcdToCome() {
        etcd.kill();
        try (Node node = Node.begin(EtcdSettings.of(List.of(etcd.endpoint())))) {
            Outcome early = node.write(Write.put("a", "1", true));
            assertThat(node.isServing()).isFalse();
            until(early::isFailed);
            etcd.restart();
            until(() -> node.isServing() && node.replica.snapshots() >= 1);
            node.put("a", "1", true);
        }
    }

    private static void pass(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        until(() -> System.nanoTime() - end > 0);
    }
}
