package io.rotamq.core.stream.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.stream.peer.PeerMessage.ConsumerInfo;
import io.rotamq.core.stream.peer.PeerMessage.Members;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node announces its consumers in the form that the previous release reads. */
class MembersCodecTest {
    private static final byte[] RELEASED = {'M', 7, 1, 5, 1, 'w', 0, 1, 3, 0, 0, 0, 0, 1};

    private static Members members(boolean details) {
        return new Members(
                7,
                List.of(new ConsumerInfo(5, "w", List.of(), details)),
                List.of(3L),
                List.of(),
                false,
                false,
                false);
    }

    @Test
    void aConsumerSaysThatItWantsTheDetailsOfJobs() {
        Encoder out = new Encoder();
        MessageCodec.write(out, members(true));

        assertThat(out.toBytes()).isEqualTo(RELEASED);
        assertThat(MessageCodec.read(new Decoder(out.toBytes()))).isEqualTo(members(true));
    }

    @Test
    void theNameOfAConsumersCheckpointsFollows() {
        List<ConsumerInfo> named =
                List.of(new ConsumerInfo(5, "w", List.of(), true, "second", null));
        Members members = new Members(7, named, List.of(3L), List.of(), false, false, false);
        Encoder out = new Encoder();
        MessageCodec.write(out, members);

        assertThat(out.toBytes()).startsWith(RELEASED);
        assertThat(MessageCodec.read(new Decoder(out.toBytes()))).isEqualTo(members);
    }
}
