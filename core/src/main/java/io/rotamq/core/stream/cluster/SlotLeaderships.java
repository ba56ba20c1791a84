package io.rotamq.core.stream.cluster;

import io.rotamq.core.cluster.replica.Slots;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.SlotMap.Place;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.move.SlotPlanner;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The slots that this node leads. Passes their changes to the streams on the first shard. */
public final class SlotLeaderships {
    private final Slots slots;
    private final EventLoop loop;
    private final Collection<ClusterStream> streams;
    private final Map<Integer, Slots.Leadership> led = new ConcurrentSkipListMap<>();
    private final AtomicBoolean started = new AtomicBoolean();
    private boolean serving;
    private volatile boolean closed;

    /**
     * @param streams a live view
     */
    SlotLeaderships(Slots slots, EventLoop loop, Collection<ClusterStream> streams) {
        this.slots = slots;
        this.loop = loop;
        this.streams = streams;
    }

    /**
     * Takes part in the slots, which a cluster without streams never needs. Any thread; idempotent.
     */
    public void start() {
        if (started.compareAndSet(false, true)) {
            slots.start(new Events());
        }
    }

    /** Null unless this node leads the partition's slot. Any thread. */
    public Slots.@Nullable Leadership find(StreamDefinition stream, int partition) {
        List<Place> places = SlotPlanner.places(stream, slots.count());
        return places.isEmpty() ? null : led.get(places.get(partition).slot());
    }

    /** Begins to open partitions, once this node knows the workers of the others. */
    void serve() {
        serving = true;
        streams.forEach(this::introduce);
    }

    void introduce(ClusterStream stream) {
        led.values().forEach(each -> elect(stream, each));
    }

    /** Gives up all partitions for good. */
    void close(Runnable done) {
        closed = true;
        Callback.all(List.copyOf(led.values()), this::resign, always(done));
    }

    private void elect(ClusterStream stream, Slots.Leadership leadership) {
        if (serving && !closed) {
            stream.post(() -> stream.leaders.elected(leadership, slots.count()));
        }
    }

    private void resign(Slots.Leadership leadership, Callback<List<Boolean>> then) {
        led.remove(leadership.slot());
        List<ClusterStream> all = List.copyOf(streams);
        onEach(
                all,
                (leaders, done) -> leaders.prepareToResign(leadership, always(done)),
                always(() ->
                        onEach(
                                all,
                                (leaders, done) -> leaders.resign(leadership, always(done)),
                                then)));
    }

    private static void onEach(
            List<ClusterStream> all,
            BiConsumer<PartitionLeaders, Runnable> step,
            Callback<List<Boolean>> then) {
        Callback.all(
                all,
                (stream, done) ->
                        stream.post(() -> step.accept(stream.leaders, () -> done.done(true))),
                then);
    }

    private static <T> Callback<T> always(Runnable action) {
        return Callback.of(_ -> action.run(), _ -> action.run());
    }

    private final class Events implements Slots.Listener {
        @Override
        public void elected(Slots.Leadership leadership) {
            post(() -> {
                led.put(leadership.slot(), leadership);
                streams.forEach(stream -> elect(stream, leadership));
            });
        }

        @Override
        public void resigning(Slots.Leadership leadership, Runnable done) {
            if (closed) {
                done.run();
            } else {
                loop.execute(() -> resign(leadership, always(done)));
            }
        }

        @Override
        public void revoked(Slots.Leadership leadership) {
            int slot = leadership.slot();
            post(() -> {
                led.remove(slot);
                streams.forEach(stream -> stream.post(() -> stream.leaders.revoked(slot)));
            });
        }

        /** Not needed: a leader claims each partition once it is open. */
        @Override
        public void leaderChanged(int slot, @Nullable String node) {}

        private void post(Runnable action) {
            if (!closed) {
                loop.execute(action);
            }
        }
    }
}
