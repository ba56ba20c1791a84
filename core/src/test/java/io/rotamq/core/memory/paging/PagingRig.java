package io.rotamq.core.memory.paging;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.DurableBroker;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.port.SharingSettings;
import io.rotamq.core.port.Store.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** A broker that pages from 16 messages on, with a publisher and ways to drain its queues. */
final class PagingRig {
    static final int RESIDENT = 16;
    static final int QUEUE_LIMIT = 20;
    static final CoreSettings.Paging PAGING =
            new CoreSettings.Paging(1L << 30, 1_000, RESIDENT, false, false, false, false);

    /** An automatic budget that about 500 messages fill. */
    static final CoreSettings.Paging SMALL_DISK =
            new CoreSettings.Paging(80_000, 1_000, 8, false, false, false, false);

    final DurableBroker broker;

    PagingRig(CoreSettings.Paging paging, GroupSettings group) {
        this(settings(paging, group));
    }

    PagingRig(CoreSettings settings) {
        broker = new DurableBroker(settings);
    }

    static CoreSettings settings(CoreSettings.Paging paging, GroupSettings group) {
        CoreSettings usual = CoreSettings.defaults(2);
        CoreSettings.Sessions sessions =
                new CoreSettings.Sessions(0xFFFF_FFFFL, 2, QUEUE_LIMIT, 1 << 20, 0, true, 1 << 28);
        return new CoreSettings(
                        2, usual.protocol(), usual.limits(), sessions, SharingSettings.of(group))
                .with(paging);
    }

    /** With memory for about a thousand messages. */
    static PagingRig withLittleMemory(CoreSettings.Paging paging, GroupSettings group) {
        CoreSettings usual = settings(paging, group);
        CoreSettings.Limits limits =
                new CoreSettings.Limits(200_000, 65_536, 10_000, 100, 100, 100, 1 << 20, 0);
        return new PagingRig(
                new CoreSettings(2, usual.protocol(), limits, usual.sessions(), usual.sharing())
                        .with(paging));
    }

    /** Keyed by topic, with small default limits and no slowing of publishers. */
    static GroupSettings group(StrategyName strategy, Set<GroupSettings.BacklogLimit> fixed) {
        return new GroupSettings(
                "test",
                new GroupSettings.Choice(
                        strategy, GroupSettings.InitialPick.RANDOM, RoutingKey.BY_TOPIC),
                GroupSettings.OfflineWorkers.SKIP,
                new GroupSettings.BacklogLimits(
                        GroupSettings.Overflow.DROP_OLDEST, 50, 1 << 20, 40, 50, 0, fixed),
                100,
                GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));
    }

    DurableBroker.Peer connect(String id) {
        DurableBroker.Peer peer = broker.peer(1, id).connect();
        broker.settle();
        return peer;
    }

    DurableBroker.Peer subscribe(String id, String filter, int qos) {
        DurableBroker.Peer peer = connect(id);
        peer.subscribe(filter, qos);
        broker.settle();
        peer.news();
        return peer;
    }

    /** Publishes the numbers of a range, both ends included. */
    void publish(String topic, int qos, int first, int last) {
        DurableBroker.Peer publisher = broker.peer(0, "publisher").connect(true, 0, null);
        for (int number = first; number <= last; number++) {
            publisher.publish(topic, qos, number);
            broker.settle();
            assertThat(publisher.news()).contains((qos == 1 ? "PUBACK " : "PUBREC ") + number);
            if (qos == 2) {
                publisher.pubrel(number);
            }
        }
        publisher.disconnect(0);
        broker.settle();
    }

    /** Acknowledges the wanted deliveries until no more come, and returns their numbers. */
    List<Integer> drain(DurableBroker.Peer peer, IntPredicate wanted) {
        List<Integer> numbers = new ArrayList<>();
        for (broker.settle(); !peer.received.isEmpty(); broker.settle()) {
            numbers.addAll(acknowledge(peer, wanted));
        }
        return numbers;
    }

    /** Acknowledges only the deliveries that have come so far, and returns their numbers. */
    List<Integer> acknowledgeReceived(DurableBroker.Peer peer) {
        List<Integer> numbers = acknowledge(peer, _ -> true);
        broker.settle();
        return numbers;
    }

    private static List<Integer> acknowledge(DurableBroker.Peer peer, IntPredicate wanted) {
        List<Integer> numbers = new ArrayList<>();
        for (String packet : peer.news()) {
            String[] parts = packet.replace("!", "").split("/", -1);
            if (packet.startsWith("PUBREL")) {
                peer.pubcomp(Integer.parseInt(packet.substring("PUBREL ".length())));
            } else if (parts.length == 3 && wanted.test(Integer.parseInt(parts[0]))) {
                numbers.add(Integer.parseInt(parts[0]));
                IntConsumer ack = parts[1].equals("1") ? peer::puback : peer::pubrec;
                ack.accept(Integer.parseInt(parts[2]));
            }
        }
        return numbers;
    }

    List<Integer> drain(DurableBroker.Peer peer) {
        return drain(peer, _ -> true);
    }

    void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            broker.pass(1_000);
            broker.settle();
        }
    }

    long dropped(DropReason reason) {
        return broker.node().dropped(reason);
    }

    /** Nothing of any message is left, in memory or in the store. */
    void assertEmpty() {
        broker.settle();
        for (Kind kind : List.of(Kind.LOG, Kind.BACKLOG, Kind.DELIVERY, Kind.MESSAGE)) {
            assertThat(broker.entries(kind)).as(kind.label()).isZero();
        }
        assertThat(broker.node().pageBudget().used()).isZero();
        assertThat(broker.node().memoryUsed()).isZero();
    }

    static List<Integer> range(int first, int last) {
        return IntStream.rangeClosed(first, last).boxed().toList();
    }
}
