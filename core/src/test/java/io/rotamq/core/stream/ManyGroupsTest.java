package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Allocation stands for work here, since it does not depend on how busy the machine is. */
class ManyGroupsTest {
    @Test
    void theWorkOfCreatingAGroupGrowsNoFasterThanTheNumberOfGroups() {
        assertThat(bytesForOneMore(400)).isLessThan(5 * bytesForOneMore(100));
    }

    private static long bytesForOneMore(int groups) {
        StreamWorld world = new StreamWorld();
        world.change(_ ->
                new Catalog(IntStream.range(0, groups).mapToObj(ManyGroupsTest::group).toList()));
        ThreadMXBean thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = thread.getCurrentThreadAllocatedBytes();
        world.declare(group(groups));
        return thread.getCurrentThreadAllocatedBytes() - before;
    }

    private static StreamDefinition group(int number) {
        String name = "g" + number;
        TopicFilter filter = StreamWorld.filter(name + "/#");
        GroupOptions options =
                GroupOptions.DEFAULTS.with(new RetryPolicy(0, 3, 0, TopicName.of("dead/" + name)));
        return new StreamDefinition(
                0,
                name,
                List.of(filter),
                1,
                RoutingKey.BY_TOPIC,
                Retention.FOREVER,
                true,
                List.of(
                        new GroupDefinition(
                                0,
                                name,
                                filter,
                                GroupType.KEY_SHARED,
                                Position.EARLIEST,
                                options,
                                false)),
                GateOptions.NONE,
                SlotMap.NONE);
    }
}
