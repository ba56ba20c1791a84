package io.rotamq.worker.gate;

import static io.rotamq.worker.gate.Outcome.COMMITTED;
import static io.rotamq.worker.gate.Outcome.DUPLICATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.worker.event.Decoder;
import io.rotamq.worker.event.Message;
import io.rotamq.worker.store.MemoryStore;
import io.rotamq.worker.store.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A redriven job comes at a new offset, with the id of its first. */
class RedriveGateTest {
    private final Gate<Transaction> gate =
            Gate.streamPosition(new MemoryStore()).build((event, transaction) -> {});

    @Test
    void appliesAJobOnceHoweverOftenItIsRedriven() throws Exception {
        pass(6, 50);
        assertThat(redriven("7", 50)).isEqualTo(COMMITTED);
        pass(51, 100);
        assertThat(redriven("7", 100)).isEqualTo(DUPLICATE);
        assertThat(redriven("8", 0)).as("after a restore").isEqualTo(DUPLICATE);
    }

    @Test
    void aRedrivenJobIsNotAppliedAgainAtItsFirstOffset() throws Exception {
        assertThat(redriven("8", 0)).isEqualTo(COMMITTED);
        assertThat(offer("7", 5)).isEqualTo(DUPLICATE);
    }

    @Test
    void remembersAJobThatWasGivenUpAlthoughItWasApplied() throws Exception {
        offer("7", 5);
        offer("7", 6, "after-dead-letter", "7-0-5");
        pass(7, 100);
        assertThat(redriven("7", 100)).isEqualTo(DUPLICATE);
    }

    @Test
    void aPublisherCannotPassItsJobOffAsAnother() throws Exception {
        offer("7", 5);
        assertThat(offer("7", 6)).isEqualTo(COMMITTED);
    }

    private void pass(long from, long to) throws Exception {
        for (long offset = from; offset < to; offset++) {
            assertThat(offer("7", offset)).isEqualTo(COMMITTED);
        }
    }

    private Outcome redriven(String stream, long offset) throws Exception {
        return offer(stream, offset, "job-id", "7-0-5", "redriven", "letters:0:1");
    }

    /** The publisher's own properties, before {@code stream}, imitate a redriven job. */
    private Outcome offer(String stream, long offset, String... more) throws Exception {
        List<Map.Entry<String, String>> properties =
                new ArrayList<>(
                        List.of(
                                Map.entry("job-id", "7-0-5"),
                                Map.entry("redriven", "letters:0:1"),
                                Map.entry("stream", "jobs"),
                                Map.entry("partition", "0"),
                                Map.entry("offset", Long.toString(offset)),
                                Map.entry("key", "A"),
                                Map.entry("stream-id", stream)));
        for (int i = 0; i < more.length; i += 2) {
            properties.add(Map.entry(more[i], more[i + 1]));
        }
        return gate.offer(
                Decoder.streamPosition().decode(new Message("jobs/A", new byte[0], properties)));
    }
}
