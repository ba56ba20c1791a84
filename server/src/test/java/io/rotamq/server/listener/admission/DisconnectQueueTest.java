package io.rotamq.server.listener.admission;

import static io.rotamq.server.listener.admission.DisconnectQueue.BATCH;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Many lost connections leave room for the shard's other work. */
class DisconnectQueueTest {

    private final Queue<Runnable> mailbox = new ArrayDeque<>();
    private final DisconnectQueue queue = new DisconnectQueue(mailbox::add);
    private final List<Integer> ended = new ArrayList<>();

    private void lose(int from, int to) {
        IntStream.range(from, to).forEach(i -> queue.submit(() -> ended.add(i)));
    }

    @Test
    void endsOneBatchAtOnceAndEachFurtherOneInItsTurn() {
        lose(0, 2 * BATCH + 1);
        assertThat(ended).hasSize(BATCH);

        mailbox.remove().run();
        assertThat(ended).hasSize(2 * BATCH);

        mailbox.remove().run();
        lose(2 * BATCH + 1, 2 * BATCH + 2);
        assertThat(ended).isEqualTo(IntStream.range(0, 2 * BATCH + 2).boxed().toList());
        assertThat(mailbox).isEmpty();
    }
}
