package io.rotamq.core.publish;

import io.rotamq.core.admin.trace.TraceEvent.Field;
import io.rotamq.core.admin.trace.TraceEvent.Step;
import io.rotamq.core.admin.trace.Tracer;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.publish.PublishResult.Refused;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.mqtt.Publish;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Records a publish and what its topic matched. */
final class PublishTrace {
    private static final int MAX_LISTED = 10;

    private PublishTrace() {}

    static void published(
            Tracer tracer,
            Message message,
            Routes.Match match,
            boolean captured,
            @Nullable Refused refused) {
        Publish publish = message.publish();
        List<String> groups = Arrays.stream(match.groups()).map(Group::toString).toList();
        tracer.event(Step.PUBLISH)
                .message(message)
                .inGroups(groups)
                .with(Field.GROUPS, groups.stream().limit(MAX_LISTED).toList())
                .with(Field.COUNT, groups.size())
                .with(Field.PLAIN, match.shards() != 0 || match.peers() != 0)
                .with(Field.CAPTURED, captured)
                .with(Field.QOS, publish.qos())
                .with(Field.PACKET_ID, publish.packetId() == 0 ? null : publish.packetId())
                .with(Field.DUP, publish.dup())
                .with(Field.RETAIN, publish.retain())
                .with(Field.REASON, refused == null ? null : refused.dropReason())
                .record();
    }
}
