package io.rotamq.core.cluster.adoption;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.RegistryAnnouncer;
import io.rotamq.core.cluster.registry.RegistryKey;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives up the store of a dead node that nobody can adopt, by leaving the registry as that node's
 * {@link HandOverCompletion} would. The others then stop waiting for it, and its clients get new
 * sessions.
 */
public final class StoreRemoval {
    private final Registry registry;
    private final Consumer<Boolean> done;

    private StoreRemoval(Registry registry, Consumer<Boolean> done) {
        this.registry = registry;
        this.done = done;
    }

    /**
     * Tells {@code done}, on the registry's thread, whether all is recorded. It may be repeated.
     */
    public static void run(Registry registry, String node, Consumer<Boolean> done) {
        StoreRemoval removal = new StoreRemoval(registry, done);
        String store = new RegistryKey.OfStore(node).text();
        LongConsumer mark =
                _ ->
                        removal.write(
                                RegistryCompleteness.marker(
                                        node, RegistryCompleteness.Level.COMPLETE),
                                _ -> done.accept(true));
        // Written first: if the registry has lost the record, no node would see it go.
        removal.write(
                Registry.Write.put(store, RegistryAnnouncer.storeValue(0), false),
                revision -> removal.write(new Registry.Write(store, null, revision, false), mark));
    }

    private void write(Registry.Write write, LongConsumer then) {
        registry.write(
                write,
                new Registry.Answer() {
                    @Override
                    public void written(long revision) {
                        then.accept(revision);
                    }

                    @Override
                    public void conflicted(Registry.@Nullable Entry present) {
                        done.accept(false);
                    }

                    @Override
                    public void failed(String reason) {
                        done.accept(false);
                    }
                });
    }
}
