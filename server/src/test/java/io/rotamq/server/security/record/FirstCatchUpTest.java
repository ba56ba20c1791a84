package io.rotamq.server.security.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** When a starting node may judge logins. */
class FirstCatchUpTest {
    private @Nullable List<String> registered;
    private long now;
    private final FirstCatchUp first = new FirstCatchUp(() -> registered, () -> now);

    private CompletableFuture<Boolean> login() {
        return first.await(Duration.ofDays(1));
    }

    @Test
    void noLoginIsJudgedUntilEtcdHasListedThePeers() {
        assertThat(login()).isCompletedWithValue(false);
        now += 2 * FirstCatchUp.LIMIT_MILLIS;
        assertThat(login()).isCompletedWithValue(false);

        registered = List.of("a");
        assertThat(login()).isNotDone();
    }

    @Test
    void theOnlyNodeWaitsForNobodyNorForThoseThatJoinLater() {
        registered = List.of();
        assertThat(login()).isCompletedWithValue(true);

        registered = List.of("a");
        assertThat(login()).isCompletedWithValue(true);
    }

    @Test
    void aLoginWaitsForEveryRegisteredPeer() {
        registered = List.of("stale", "current");
        CompletableFuture<Boolean> waiting = login();

        first.compared("stale");
        assertThat(waiting).isNotDone();

        first.compared("current");
        assertThat(waiting).isCompletedWithValue(true);
    }

    @Test
    void aPeerThatLosesItsLeaseIsNoLongerAwaited() {
        registered = List.of("dead");
        CompletableFuture<Boolean> waiting = login();

        registered = List.of();
        first.review();

        assertThat(waiting).isCompletedWithValue(true);
    }

    @Test
    void anUnreachablePeerLocksClientsOutOnlyUntilItHasHadTimeToWriteToEtcd() {
        registered = List.of("unreachable");
        assertThat(first.await(Duration.ZERO).join()).isFalse();

        now += FirstCatchUp.LIMIT_MILLIS - 1;
        assertThat(login()).isNotDone();

        now++;
        assertThat(login()).isCompletedWithValue(true);
    }
}
