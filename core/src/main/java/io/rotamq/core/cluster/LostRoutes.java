package io.rotamq.core.cluster;

import io.rotamq.core.cluster.registry.Registry;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the routes that a removed node has left behind, unless they have changed. Every node
 * tries it, so the answers do not matter. Any thread.
 */
record LostRoutes(Registry registry) implements Consumer<Registry.Entry>, Registry.Answer {

    @Override
    public void accept(Registry.Entry record) {
        registry.write(new Registry.Write(record.key(), null, record.revision(), false), this);
    }

    @Override
    public void written(long revision) {}

    @Override
    public void conflicted(Registry.@Nullable Entry present) {}

    @Override
    public void failed(String reason) {}
}
