package io.rotamq.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class AppliedStateTest {
    private final AppliedState state =
            AppliedState.decode(new AppliedState(40, 7, 99, 3, 0, StorePhase.ACTIVE).encode());

    @Test
    void acceptsOnlyTheWritersNextCommand() {
        assertThat(state.accepts(command(7, 99, 4))).isTrue();
        assertThat(
                        List.of(
                                command(7, 99, 5),
                                command(6, 99, 4),
                                command(7, 98, 4),
                                command(8, 98, 4)))
                .noneMatch(state::accepts)
                .noneMatch(state::includes);
    }

    @Test
    void aRetryIsAcknowledgedButNotAppliedAgain() {
        assertThat(List.of(command(7, 99, 3), command(7, 99, 0)))
                .noneMatch(state::accepts)
                .allMatch(state::includes);
    }

    @Test
    void onlyAHigherEpochFences() {
        assertThat(state.accepts(command(8, 98, 0))).isTrue();
        assertThat(List.of(command(7, 98, 0), command(6, 98, 0)))
                .noneMatch(state::accepts)
                .noneMatch(state::includes);
    }

    @Test
    void aNoOpIsIgnoredEvenBeforeTheFirstWriter() {
        Command noOp = Command.decode(Command.NO_OP.encode());
        assertThat(List.of(AppliedState.INITIAL, state)).noneMatch(each -> each.accepts(noOp));
    }

    private static Command command(long epoch, long writer, long sequence) {
        return Command.decode(
                new Command(Command.WRITE, epoch, writer, sequence, ByteString.EMPTY).encode());
    }
}
