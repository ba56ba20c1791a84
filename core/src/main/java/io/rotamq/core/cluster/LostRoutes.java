package io.rotamq.core.cluster;

import io.rotamq.core.cluster.membership.MembershipIndex;
import io.rotamq.core.registry.Registry;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the routes that a lost node's sessions have left behind. The index asks again until the
 * watch shows a record gone, so the answers do not matter. Any thread.
 */
record LostRoutes(Registry registry, Predicate<String> ownsSessions)
        implements MembershipIndex.LostNodes, Registry.Answer {
    @Override
    public boolean hasSessions(String node) {
        return ownsSessions.test(node);
    }

    @Override
    public void delete(Registry.Entry record) {
        registry.write(new Registry.Write(record.key(), null, record.revision(), false), this);
    }

    @Override
    public void written(long revision) {}

    @Override
    public void conflicted(Registry.@Nullable Entry present) {}

    @Override
    public void failed(String reason) {}
}
