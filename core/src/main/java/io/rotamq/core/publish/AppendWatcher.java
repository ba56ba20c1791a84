package io.rotamq.core.publish;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.stream.Stream;
import io.rotamq.core.stream.log.AppendListener;
import org.jspecify.annotations.Nullable;

/** Follows one message into the streams that capture it. Owned by the publishing shard. */
interface AppendWatcher {
    /** A stream for which this is false does not get the message. */
    default boolean isMissingIn(Stream stream) {
        return true;
    }

    /**
     * The listener for the append to that stream.
     *
     * @param then null if nobody waits for the append
     */
    @Nullable AppendListener watch(
            Stream stream, Message message, Routes.Match live, @Nullable AppendListener then);
}
