package io.rotamq.core.stream;

import io.rotamq.core.job.deadletter.queue.DeadLetterReply;
import io.rotamq.core.job.deadletter.queue.DeadLetterRequest;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.topic.TopicName;
import java.util.List;

/** Redrives the dead letters of the world's group, as the admin API does. */
final class Redrives {
    private Redrives() {}

    static void start(Streams streams, int limit, Callback<DeadLetterReply> then)
            throws StreamException {
        String group = StreamWorld.group().toString();
        streams.deadLetters(
                streams.catalog().capturing(TopicName.of("dead/orders")).orElseThrow().name(),
                0,
                new DeadLetterRequest(DeadLetterRequest.Action.REDRIVE, group, List.of(), 0, limit),
                then);
    }

    static DeadLetterReply run(StreamWorld world, int limit) {
        return world.call(then -> start(world.node.streams(), limit, then));
    }
}
