package io.rotamq.core.memory.paging;

import static io.rotamq.core.memory.paging.PagingRig.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.DurableBroker;
import io.rotamq.core.port.GroupSettings.StrategyName;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A publisher stays with its worker while its messages pass through pages. */
class StickyPagingTest {
    private static final List<String> WORKERS = List.of("a", "b", "c", "d");

    private final PagingRig rig =
            new PagingRig(PagingRig.PAGING, PagingRig.group(StrategyName.STICKY, Set.of()));
    private List<DurableBroker.Peer> workers =
            WORKERS.stream().map(id -> rig.subscribe(id, "$share/g/t", 1)).toList();

    private void publish(DurableBroker.Peer publisher, int first, int last) {
        for (int number = first; number <= last; number++) {
            publisher.publish("t", 1, number);
            rig.broker.settle();
        }
    }

    /** What each worker receives until none gets more. */
    private List<List<Integer>> drain() {
        List<List<Integer>> received =
                workers.stream().<List<Integer>>map(_ -> new ArrayList<>()).toList();
        while (workers.stream().anyMatch(worker -> !worker.received.isEmpty())) {
            for (int i = 0; i < workers.size(); i++) {
                received.get(i).addAll(rig.acknowledgeReceived(workers.get(i)));
            }
        }
        return received;
    }

    @Test
    void beforeDuringAndAfterPaging() {
        DurableBroker.Peer device = rig.connect("device");
        publish(device, 1, 200);
        assertThat(rig.broker.node().pageBudget().messages()).isGreaterThan(150);

        int owner = drain().indexOf(range(1, 200));
        publish(device, 201, 210);

        assertThat(owner).as("the worker that got everything").isNotNegative();
        assertThat(drain().get(owner)).isEqualTo(range(201, 210));
    }

    @Test
    void eachConnectionOfAClientKeepsOneWorker() {
        for (int first = 1; first < 400; first += 50) {
            rig.publish("t", 1, first, first + 49);
        }

        List<List<Integer>> received = drain();

        for (int first = 1; first < 400; first += 50) {
            List<Integer> ofConnection = range(first, first + 49);
            assertThat(received)
                    .anySatisfy(numbers -> assertThat(numbers).containsSequence(ofConnection));
        }
    }

    @Test
    void afterACrash() {
        workers.forEach(DurableBroker.Peer::drop);
        rig.broker.settle();
        publish(rig.connect("device"), 1, 200);

        rig.broker.crash();
        workers = WORKERS.stream().map(rig::connect).toList();

        assertThat(drain()).contains(range(1, 200));
    }
}
