package io.rotamq.core.publish;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.stream.Stream;
import io.rotamq.core.stream.log.AppendListener;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The streams that have a message which the broker itself repeats, so that one stream's refusals do
 * not fill the others with copies. Owned by the publishing shard.
 */
final class StoredCopies implements AppendWatcher {
    private final Set<Long> streams = new HashSet<>();

    boolean isEmpty() {
        return streams.isEmpty();
    }

    @Override
    public boolean isMissingIn(Stream stream) {
        return !streams.contains(stream.id());
    }

    @Override
    public @Nullable AppendListener watch(
            Stream stream, Message message, Routes.Match live, @Nullable AppendListener then) {
        if (then == null) {
            return null;
        }
        return new AppendListener() {
            @Override
            public void appended(boolean stored) {
                if (stored) {
                    streams.add(stream.id());
                }
                then.appended(stored);
            }

            @Override
            public void refused() {
                then.refused();
            }
        };
    }
}
