package io.rotamq.core.stream.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.stream.peer.PeerMessage.WorkerInfo;
import io.rotamq.core.stream.peer.PeerMessage.Workers;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node announces its workers in the form that the previous release reads. */
class WorkersCodecTest {
    private static final byte[] RELEASED = {'M', 7, 1, 5, 1, 'w', 0, 1, 3, 0, 0, 0, 0, 1};

    private static Workers workers(boolean details) {
        return new Workers(
                7,
                List.of(new WorkerInfo(5, "w", List.of(), details)),
                List.of(3L),
                List.of(),
                false,
                false,
                false);
    }

    @Test
    void aWorkerSaysThatItWantsTheDetailsOfJobs() {
        Encoder out = new Encoder();
        MessageCodec.write(out, workers(true));

        assertThat(out.toBytes()).isEqualTo(RELEASED);
        assertThat(MessageCodec.read(new Decoder(out.toBytes()))).isEqualTo(workers(true));
    }

    @Test
    void theNameOfAWorkersCheckpointsFollows() {
        List<WorkerInfo> named = List.of(new WorkerInfo(5, "w", List.of(), true, "second", null));
        Workers workers = new Workers(7, named, List.of(3L), List.of(), false, false, false);
        Encoder out = new Encoder();
        MessageCodec.write(out, workers);

        assertThat(out.toBytes()).startsWith(RELEASED);
        assertThat(MessageCodec.read(new Decoder(out.toBytes()))).isEqualTo(workers);
    }
}
