package io.rotamq.bench.fault;

import io.rotamq.bench.process.Node;
import io.rotamq.core.cluster.registry.RendezvousHash;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Restarts the owner of a long {@code key_shared} backlog, and lets the caller stop it again while
 * the backlog returns to it.
 */
record RepeatedHandOver(Testbed testbed, Clients clients) {
    /** More than twice what one node sends to another without an answer. */
    private static final int BACKLOG = 2_400;

    /** The index of the node that owns the queues while all nodes run. */
    static int owner() {
        return Testbed.names().indexOf(ownerAmong(Testbed.names()));
    }

    private static String ownerAmong(List<String> nodes) {
        return RendezvousHash.owner(FaultWorkload.KEYED.filter(), nodes);
    }

    /** Returns once the backlog has begun to move back; at once without that group. */
    void begin() throws IOException {
        boolean hasBacklog = clients.buildBacklog(FaultWorkload.KEYED, BACKLOG);
        Node owner = testbed.node(owner());
        List<String> others =
                Testbed.names().stream().filter(name -> !name.equals(owner.name())).toList();
        Node successor = testbed.node(Testbed.names().indexOf(ownerAmong(others)));
        owner.process().stop();
        long paged = Testbed.pagedMessages(successor);
        owner.launch();
        if (hasBacklog) {
            Wait.until(
                    "the backlog to return to " + owner.name(),
                    Wait.LIMIT,
                    Duration.ofMillis(50),
                    () -> Testbed.pagedMessages(successor) <= paged * 9 / 10);
        }
        clients.note(
                "MOVING "
                        + Testbed.pagedMessages(successor)
                        + " of "
                        + paged
                        + " are still in the pages of "
                        + successor.name());
    }
}
