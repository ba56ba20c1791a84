package io.rotamq.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.Registry.Change;
import io.rotamq.core.cluster.registry.Registry.Entry;
import io.rotamq.core.cluster.registry.Registry.State;
import io.rotamq.core.cluster.registry.Registry.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What every {@link Registry} keeps. Public, because adapters in other modules pass it too. */
public abstract class RegistryContract {
    private final Map<Registry, Replica> nodes = new LinkedHashMap<>();
    private Registry registry;
    private Replica replica;

    /** One more node's view of what is the same for all of one test; empty at its beginning. */
    protected abstract Registry open();

    /** An orderly end of the node. */
    protected abstract void close(Registry node);

    /** Does some of what is due, where that is not done by itself. */
    protected void turn() {}

    /** From now on nothing is agreed upon. */
    protected abstract void halt();

    /** Again as before {@link #halt}. */
    protected abstract void resume();

    /** This node's connections break; it may make new ones. */
    protected abstract void disconnect(Registry node);

    /** The lease of this node ends, though the node is there. */
    protected abstract void expireLease(Registry node);

    @BeforeEach
    public void openIt() {
        registry = join();
        replica = replica(registry);
    }

    @AfterEach
    public void closeAll() {
        nodes.keySet().forEach(this::close);
        nodes.forEach((_, each) -> assertThat(each.faults()).isEmpty());
    }

    @Test
    public void tellsAllThereIsFirst() {
        done(Write.put("a", "1", false));
        done(Write.put("b", "2", false));
        Replica other = replica(join());
        assertThat(other.values()).isEqualTo(Map.of("a", "1", "b", "2"));
        assertThat(other.changes()).isEmpty();
        assertThat(other.snapshots()).isEqualTo(1);
    }

    @Test
    public void tellsEveryNodeOfEveryChange() {
        Replica other = replica(join());
        long first = done(Write.put("a", "1", false)).revision();
        long second = done(Write.put("a", "2", false)).revision();
        long third = done(Write.remove("a")).revision();
        assertThat(second).isGreaterThan(first);
        assertThat(third).isGreaterThan(second);
        List<Change> all =
                List.of(
                        new Change.Written(new Entry("a", "1", first, first)),
                        new Change.Written(new Entry("a", "2", first, second)),
                        new Change.Removed("a"));
        until(() -> replica.changes().size() == 3 && other.changes().size() == 3);
        assertThat(replica.changes()).isEqualTo(all);
        assertThat(other.changes()).isEqualTo(all);
        assertThat(other.revision()).isEqualTo(third);
    }

    @Test
    public void countsAKeyThatComesBackAsCreatedAnew() {
        done(Write.put("a", "1", false));
        done(Write.remove("a"));
        long again = done(Write.put("a", "1", false)).revision();
        assertThat(read("a")).isEqualTo(new Entry("a", "1", again, again));
    }

    @Test
    public void removesWhatIsNotThere() {
        assertThat(done(Write.remove("a")).told()).containsExactly("written");
    }

    @Test
    public void keepsAnyTextApartFromNothing() {
        String long64k = "x".repeat(1 << 16);
        done(Write.put("empty", "", false));
        done(Write.put("m\0node\0$share/g/ä/+\0ü", "ключ=значение 🙂", false));
        done(Write.put("long", long64k, false));
        assertThat(read("empty")).isNotNull().extracting(Entry::value).isEqualTo("");
        assertThat(read("nothing")).isNull();
        Replica other = replica(join());
        assertThat(other.values())
                .isEqualTo(
                        Map.of(
                                "empty",
                                "",
                                "long",
                                long64k,
                                "m\0node\0$share/g/ä/+\0ü",
                                "ключ=значение 🙂"));
    }

    @Test
    public void writesWhereNothingIsOnlyIfNothingIs() {
        long revision = done(new Write("a", "1", Registry.ABSENT, false)).revision();
        Outcome second = told(new Write("a", "2", Registry.ABSENT, false));
        assertThat(second.told()).containsExactly("conflicted: 1");
        assertThat(second.entry()).isEqualTo(new Entry("a", "1", revision, revision));
    }

    @Test
    public void writesOnlyOverTheRevisionThatWasExpected() {
        long first = done(Write.put("a", "1", false)).revision();
        long second = done(new Write("a", "2", first, false)).revision();
        assertThat(told(new Write("a", "3", first, false)).told()).containsExactly("conflicted: 2");
        assertThat(told(new Write("a", null, first, false)).told())
                .containsExactly("conflicted: 2");
        done(new Write("a", null, second, false));
        assertThat(told(new Write("a", "3", second, false)).told())
                .containsExactly("conflicted: nothing");
        assertThat(read("a")).isNull();
    }

    @Test
    public void letsOneOfManyWin() {
        List<Outcome> outcomes = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            join();
        }
        for (Registry node : nodes.keySet()) {
            for (int i = 0; i < 25; i++) {
                outcomes.add(write(node, new Write("a", "" + i, Registry.ABSENT, false)));
            }
        }
        until(() -> outcomes.stream().allMatch(Outcome::isTold));
        assertThat(outcomes.stream().filter(Outcome::isWritten)).hasSize(1);
        assertThat(outcomes).noneMatch(Outcome::isFailed);
    }

    @Test
    public void writesOneKeyInTheOrderOfTheCalls() {
        List<Outcome> outcomes = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            outcomes.add(write(registry, Write.put("a", "" + i, i % 2 == 0)));
            outcomes.add(write(registry, Write.put("other" + i, "" + i, true)));
            if (i % 8 == 7) {
                outcomes.add(write(registry, Write.remove("a")));
            }
        }
        until(() -> outcomes.stream().allMatch(Outcome::isWritten));
        long last = 0;
        List<Outcome> ofA = new ArrayList<>();
        int next = 0;
        for (int i = 0; i < 50; i++) {
            ofA.add(outcomes.get(next));
            next += 2;
            if (i % 8 == 7) {
                ofA.add(outcomes.get(next++));
            }
        }
        for (Outcome each : ofA) {
            assertThat(each.revision()).isGreaterThanOrEqualTo(last);
            last = each.revision();
        }
        assertThat(read("a")).isNotNull().extracting(Entry::value).isEqualTo("49");
    }

    @Test
    public void doesWhatWasExpectedAfterItsOwnEarlierWrites() {
        Outcome put = write(registry, Write.put("a", "1", false));
        Outcome conflicting = write(registry, new Write("a", "2", Registry.ABSENT, false));
        Outcome removed = write(registry, Write.remove("a"));
        Outcome created = write(registry, new Write("a", "3", Registry.ABSENT, false));
        until(created::isTold);
        assertThat(put.told()).containsExactly("written");
        assertThat(conflicting.told()).containsExactly("conflicted: 1");
        assertThat(removed.told()).containsExactly("written");
        assertThat(created.told()).containsExactly("written");
    }

    @Test
    public void answersEachOfThousandWritesOnce() {
        List<Outcome> outcomes = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            outcomes.add(write(registry, Write.put("k" + i, "" + i, i % 3 == 0)));
        }
        until(() -> outcomes.stream().allMatch(Outcome::isTold));
        until(() -> replica.values().size() == 1000);
        assertThat(outcomes).allMatch(each -> each.told().equals(List.of("written")));
        replica.entries()
                .forEach((key, entry) -> {
                    int number = Integer.parseInt(key.substring(1));
                    assertThat(entry.revision()).isEqualTo(outcomes.get(number).revision());
                });
    }

    @Test
    public void takesWritesWhileItTells() {
        List<Outcome> outcomes = new ArrayList<>();
        Registry node = open();
        Replica listening = new Replica();
        listening.afterEach(() -> {
            if (outcomes.size() < 3) {
                outcomes.add(write(node, Write.put("n" + outcomes.size(), "", false)));
            }
        });
        nodes.put(node, listening);
        node.watch(listening);
        until(() -> listening.values().size() == 3);
    }

    @Test
    public void takesBackWhatWasLeasedWhenTheNodeEnds() {
        Registry leaving = join();
        until(() -> write(leaving, Write.put("leased", "1", true)), Outcome::isWritten);
        until(() -> write(leaving, Write.put("kept", "1", false)), Outcome::isWritten);
        until(() -> replica.values().size() == 2);
        close(leaving);
        nodes.remove(leaving);
        until(() -> replica.values().equals(Map.of("kept", "1")));
    }

    @Test
    public void failsWhatIsWrittenAfterTheEnd() {
        Registry leaving = join();
        close(leaving);
        nodes.remove(leaving);
        Outcome late = write(leaving, Write.put("a", "1", false));
        until(late::isFailed);
    }

    @Test
    public void tellsThatTheLeaseWasLost() {
        Replica other = replica(join());
        done(Write.put("leased", "1", true));
        done(Write.put("kept", "1", false));
        expireLease(registry);
        until(() -> replica.leasesLost() == 1);
        until(() -> other.values().equals(Map.of("kept", "1")));
        until(() -> write(registry, Write.put("leased", "2", true)), Outcome::isTold);
        until(() -> write(registry, Write.put("leased", "3", true)), Outcome::isWritten);
        until(() -> "3".equals(other.values().get("leased")));
        until(() -> other.values().equals(replica.values()));
        assertThat(other.leasesLost()).isZero();
    }

    @Test
    public void isUnreachableWhileNothingIsAgreedUpon() {
        done(Write.put("a", "1", false));
        halt();
        Outcome lost = write(registry, Write.put("b", "1", false));
        Outcome conditional = write(registry, new Write("c", "1", Registry.ABSENT, false));
        Outcome reading = new Outcome();
        registry.read("a", reading);
        until(() -> registry.state() instanceof State.Unreachable);
        until(() -> lost.isTold() && conditional.isTold() && reading.isTold());
        assertThat(lost.isFailed() && conditional.isFailed() && reading.isFailed()).isTrue();
        until(() -> !replica.outdated().isEmpty());
        int snapshots = replica.snapshots();
        resume();
        until(() -> registry.state() instanceof State.Serving);
        until(() -> replica.snapshots() > snapshots);
        done(Write.put("d", "1", false));
        until(() -> replica.values().containsKey("d"));
        assertThat(replica.values()).containsKey("a");
        assertThat(List.of(lost, conditional, reading)).allMatch(each -> each.told().size() == 1);
    }

    @Test
    public void showsInASnapshotWhatWasMissed() {
        Registry other = join();
        done(Write.put("removed", "1", false));
        done(Write.put("changed", "1", false));
        until(() -> replica(other).values().size() == 2);
        int before = replica(other).snapshots();
        disconnect(other);
        done(Write.remove("removed"));
        done(Write.put("changed", "2", false));
        done(Write.put("added", "1", false));
        until(() -> replica(other).snapshots() > before);
        until(() -> replica(other).values().equals(Map.of("changed", "2", "added", "1")));
    }

    /** Many nodes write what they like; whoever listened knows in the end what is there. */
    @Test
    public void leadsAllNodesToTheSame() {
        Random random = new Random(5);
        for (int i = 0; i < 2; i++) {
            join();
        }
        List<Registry> all = List.copyOf(nodes.keySet());
        List<Outcome> outcomes = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
            Registry node = all.get(random.nextInt(all.size()));
            String key = "k" + random.nextInt(20);
            Entry known = replica(node).entries().get(key);
            long expected =
                    random.nextInt(3) > 0
                            ? Registry.ANY
                            : known == null ? Registry.ABSENT : known.revision();
            String value = random.nextInt(4) == 0 ? null : "" + i;
            boolean leased = value != null && random.nextInt(3) == 0;
            outcomes.add(write(node, new Write(key, value, expected, leased)));
            if (random.nextInt(100) == 0) {
                disconnect(node);
            }
            turn();
        }
        until(() -> outcomes.stream().allMatch(Outcome::isTold));
        Replica fresh = replica(join());
        for (Registry node : all) {
            until(() -> replica(node).values().equals(fresh.values()));
        }
        assertThat(outcomes).allMatch(each -> each.told().size() == 1);
        assertThat(fresh.values()).isNotEmpty();
    }

    private Registry join() {
        Registry node = open();
        Replica its = new Replica();
        nodes.put(node, its);
        node.watch(its);
        until(() -> its.snapshots() > 0);
        return node;
    }

    private Replica replica(Registry node) {
        return nodes.get(node);
    }

    private static Outcome write(Registry node, Write write) {
        Outcome outcome = new Outcome();
        node.write(write, outcome);
        return outcome;
    }

    private Outcome told(Write write) {
        Outcome outcome = write(registry, write);
        until(outcome::isTold);
        return outcome;
    }

    private Outcome done(Write write) {
        Outcome outcome = told(write);
        assertThat(outcome.told()).containsExactly("written");
        return outcome;
    }

    private @Nullable Entry read(String key) {
        Outcome outcome = new Outcome();
        registry.read(key, outcome);
        until(outcome::isTold);
        assertThat(outcome.isFailed()).isFalse();
        return outcome.entry();
    }

    /** Tries until it succeeds: just after a change of leases or connections a write may fail. */
    private void until(Supplier<Outcome> attempt, Predicate<Outcome> success) {
        Outcome[] last = {attempt.get()};
        until(() -> {
            if (last[0].isTold() && !success.test(last[0])) {
                last[0] = attempt.get();
            }
            return success.test(last[0]);
        });
    }

    private void until(BooleanSupplier holds) {
        await().pollInterval(Duration.ofMillis(2))
                .pollDelay(Duration.ZERO)
                .atMost(Duration.ofSeconds(30))
                .until(() -> {
                    turn();
                    return holds.getAsBoolean();
                });
    }
}
