package io.rotamq.core.stream;

import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.stream.gate.GapRequest;
import io.rotamq.core.stream.gate.WaitingKey;
import io.rotamq.core.stream.model.FieldSource;
import io.rotamq.core.stream.model.GateFigure;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GateOptions.Deduplicate;
import io.rotamq.core.stream.model.GateOptions.OnGap;
import io.rotamq.core.stream.model.GateOptions.Sequence;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.UserProperties;
import io.rotamq.mqtt.UserProperty;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** A {@link StreamWorld} whose stream reads ids, numbers and generations from JSON payloads. */
record GateRig(StreamWorld world) {
    static final String REJECTED = "orders-rejected";
    static final long MINUTE = 60_000;

    /** Room for 1,000 ids, and for about 50 checkpoints. */
    private static final long LITTLE_MEMORY = 100_000;

    static GateRig withLittleMemory() {
        return new GateRig(
                new StreamWorld() {
                    @Override
                    CoreSettings settings(int shards) {
                        return littleMemory(shards);
                    }
                });
    }

    static GateRig clusterWithLittleMemory(Random random) {
        return new GateRig(
                new MovingCluster(random) {
                    @Override
                    CoreSettings settings(int shards) {
                        return littleMemory(shards);
                    }
                });
    }

    private static CoreSettings littleMemory(int shards) {
        CoreSettings base = CoreSettings.defaults(shards);
        CoreSettings.Limits limits =
                new CoreSettings.Limits(
                        LITTLE_MEMORY, 65_536, 10_000, 10_000, 65_535, 1_000, 1 << 20, 0);
        return new CoreSettings(shards, base.protocol(), limits, base.sessions(), base.sharing());
    }

    static FieldSource json(String field) {
        return new FieldSource(FieldSource.Kind.JSON, field);
    }

    static Deduplicate ids(long window) {
        return new Deduplicate(json("id"), window);
    }

    /** From 1. */
    static Sequence numbers(long timeout, OnGap onGap, int maxParked) {
        return new Sequence(
                json("seq"), json("boot"), 1, timeout, onGap, maxParked, "rejected/orders", 0);
    }

    void declare(int partitions, @Nullable Deduplicate ids, @Nullable Sequence numbers) {
        world.declare(
                StreamWorld.stream(partitions, Retention.FOREVER)
                        .with(new GateOptions(ids, numbers)));
    }

    void update(@Nullable Deduplicate ids, @Nullable Sequence numbers) {
        world.change(catalog ->
                catalog.with(catalog.get(StreamWorld.STREAM).with(new GateOptions(ids, numbers))));
    }

    /** Of all partitions, one after the other. */
    List<StreamRecord> all(String stream) {
        List<StreamRecord> all = new ArrayList<>();
        for (int partition : world.node.streams().catalog().find(stream).orElseThrow().indexes()) {
            List<StreamRecord> page = world.read(stream, partition);
            while (!page.isEmpty()) {
                all.addAll(page);
                Position next = new Position.Offset(page.getLast().offset() + 1);
                page =
                        world.call(then ->
                                world.node.streams().read(stream, partition, next, 1_000, then));
            }
        }
        return all;
    }

    long figure(GateFigure figure) {
        return world.streamStatus().gate().getOrDefault(figure, 0L);
    }

    List<WaitingKey> ask(int partition, GapRequest request) {
        return world.call(
                then -> world.node.streams().gaps(StreamWorld.STREAM, partition, request, then));
    }

    List<WaitingKey> waiting(int partition) {
        return ask(partition, new GapRequest(GapRequest.Action.LIST, null, null, 1_000));
    }

    List<WaitingKey> skip(int partition, String key) {
        return ask(partition, new GapRequest(GapRequest.Action.SKIP, key, null, 0));
    }

    /** Empty if the record has none. */
    static String property(StreamRecord record, String name) {
        return UserProperties.decode(record.properties()).stream()
                .filter(each -> each.name().equals(name))
                .map(UserProperty::value)
                .findFirst()
                .orElse("");
    }

    static long number(StreamRecord record) {
        return Long.parseLong(
                StreamWorld.payload(record).replaceFirst("(?s)^.*?\"seq\":([0-9]+).*", "$1"));
    }
}
