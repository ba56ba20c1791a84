package io.rotamq.server.security.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** When logins wait for the access records of other nodes. */
class CatchUpsTest {
    private final Queue<CompletableFuture<Boolean>> running = new ArrayDeque<>();
    private final CatchUps catchUps =
            new CatchUps(_ -> {
                CompletableFuture<Boolean> done = new CompletableFuture<>();
                running.add(done);
                return done;
            });

    @Test
    void loginsWaitForEachPeerAfterAStartAndAfterBeingCutOff() {
        for (int round = 0; round < 2; round++) {
            link("stale");
            link("current");
            catchUps.down("stale");
            catchUps.down("current");
        }
    }

    @Test
    void aQuickPeerDoesNotEndTheWaitForASlowOne() {
        catchUps.up("slow");
        CompletableFuture<Boolean> slow = running.remove();
        catchUps.up("quick");

        running.remove().complete(true);
        assertThat(catchUps.all()).isNotDone();

        slow.complete(false);
        assertThat(catchUps.all()).isDone();
    }

    @Test
    void aPeerThatRestartsHoldsUpNoLogin() {
        link("a");
        link("b");

        catchUps.down("b");
        catchUps.up("b");

        assertThat(catchUps.all()).isDone();
    }

    private void link(String peer) {
        catchUps.up(peer);
        assertThat(catchUps.all()).as("before %s has answered", peer).isNotDone();
        running.remove().complete(true);
        assertThat(catchUps.all()).isDone();
    }
}
