package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.stream.log.StreamIds;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.worker.progress.PartitionProgress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker cannot tell a restart from a snapshot that was put back, so both give new ids. */
class StreamIdsTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newJobsGetANewIdAfterEachStartAndStoredOnesKeepTheirs(boolean cluster) {
        StreamWorld world = cluster ? new StreamCluster() : new StreamWorld();
        world.declare(GroupType.FAILOVER, 1);
        List<String> ids = new ArrayList<>();
        for (int start = 0; start < 3; start++) {
            world.publish(2, "a");
            ids.add(Long.toString(JobIds.at(world, 2L * start).stream()));
            world.crash();
        }

        StreamClient worker = world.worker("w", PartitionProgress.PROPERTY, "db");
        world.await(() -> worker.seen.size() == 6);
        world.seek(Position.EARLIEST);
        world.await(() -> worker.seen.size() == 12);

        long stream = world.streamStatus().definition().id();
        assertThat(ids)
                .doesNotHaveDuplicates()
                .allMatch(id -> StreamIds.belongsTo(Long.parseLong(id), stream))
                .noneMatch(id -> StreamIds.belongsTo(Long.parseLong(id), stream + 1));
        for (StreamClient.Seen job : worker.seen) {
            assertThat(job.property("stream-id")).isEqualTo(ids.get(job.offset() / 2));
            assertThat(job.property(PartitionProgress.PROPERTY))
                    .endsWith(" 0 0 %s 2 %s 4 %s".formatted(ids.toArray()));
        }
    }
}
