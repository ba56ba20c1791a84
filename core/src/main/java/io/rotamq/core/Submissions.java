package io.rotamq.core;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.publish.ControlCharacterPolicy;
import io.rotamq.core.publish.SessionlessPublish;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.ReasonCode;

/**
 * Publishes for callers without an MQTT session, such as HTTP requests. Any thread; a topic maps to
 * one shard, which keeps its messages in order.
 */
public final class Submissions {
    /** The client identifier under which these messages are published. */
    public static final String CLIENT_ID = "$http";

    private static final LogSubject SUBJECT = LogSubject.of("client", CLIENT_ID);

    private final Node node;
    private final Publisher[] publishers;

    Submissions(Node node) {
        this.node = node;
        this.publishers = new Publisher[node.shards()];
        for (int i = 0; i < publishers.length; i++) {
            publishers[i] = new Publisher(CLIENT_ID);
        }
    }

    /** The outcome of a submitted message. */
    public interface Answer extends SessionlessPublish.Callback {}

    /** Publishes a message; at QoS 1 and 2 the packet identifier does not matter. */
    public void submit(Publish publish, Answer answer) {
        int index = Math.floorMod(publish.topic().hashCode(), publishers.length);
        Shard shard = node.shard(index);
        shard.execute(() -> submit(shard, publish, answer));
    }

    private void submit(Shard shard, Publish publish, Answer answer) {
        ReasonCode code =
                ControlCharacterPolicy.refusal(
                        node.shared().settings(), publish.topic(), publish.properties());
        if (code != null) {
            shard.meter()
                    .refusePublish(
                            DropReason.CONTROL_CHARACTERS,
                            code,
                            SUBJECT,
                            ControlCharacterPolicy.REASON + ": " + publish.topic(),
                            publish.topic());
            answer.forbidden(ControlCharacterPolicy.REASON);
            return;
        }
        Cluster cluster = node.cluster();
        String obstacle = cluster == null ? null : cluster.replicated().admissionObstacle();
        if (obstacle != null) {
            shard.meter()
                    .refusePublish(
                            DropReason.PEER_LOST,
                            ReasonCode.SERVER_UNAVAILABLE,
                            SUBJECT,
                            obstacle,
                            publish.topic());
            answer.refused(obstacle);
            return;
        }
        if (publish.topic().hasControlCharacters()) {
            shard.meter().event(ControlCharacterPolicy.ALLOWED, SUBJECT, publish.topic());
        }
        shard.submit(publish, publishers[shard.index()], answer);
    }
}
