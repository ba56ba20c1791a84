package io.rotamq.core.cluster;

import io.rotamq.core.link.Frame;
import io.rotamq.core.link.Frame.RetainedDigest.Known;
import io.rotamq.core.link.Frame.Version;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The topics whose last change this node knows, removals included; any thread. */
public interface RetainedTopics {
    /**
     * Some of them with their versions, in the order of their names; none if there are no more.
     *
     * @param after where to begin; empty for the first
     * @param bytes that they may take, roughly
     */
    List<Known> known(String after, int bytes);

    /** What is known of one topic; null if it is nothing that others could be told. */
    @Nullable Known known(String topic);

    /** Whether that change is newer than what is known here. */
    boolean wants(String topic, Version version);

    /** The last change of a topic, for another node; null if this one cannot tell it. */
    Frame.@Nullable Retained latest(String topic);
}
