package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LinkThreadsTest {
    private final LinkTransport transport =
            new LinkTransport(new Nodes(1 << 20, 2).settings("test", "n2", 1, null));
    private final List<String> events = new CopyOnWriteArrayList<>();

    LinkThreadsTest() throws IOException {}

    @AfterEach
    void stop() {
        transport.stop();
    }

    @Test
    void peersHaveThreadsOfTheirOwnWhateverTheirNames() {
        assertThat(transport.loop("n1")).isNotSameAs(transport.loop("n3"));
        assertThat(transport.loop("n1")).isSameAs(transport.loop("n1"));
    }

    @Test
    void aLinkThreadWakesAShardOnceAfterAllFramesOfItsTurn() {
        Runnable wake = () -> events.add("wake");
        Runnable last = () -> events.add("end");

        transport
                .loop("n1")
                .execute(() -> {
                    for (String frame : List.of("first", "second")) {
                        events.add(frame);
                        EndOfTurn.deferOnLink(wake);
                    }
                    EndOfTurn.deferOnLink(last);
                });

        await().until(() -> events.contains("end"));
        assertThat(events).containsExactly("first", "second", "wake", "end");
    }

    @Test
    void anyOtherThreadWakesAtOnce() {
        EndOfTurn.deferOnLink(() -> events.add("wake"));

        assertThat(events).containsExactly("wake");
    }
}
