package io.rotamq.cluster.wire;

import io.rotamq.core.cluster.link.ForwardedMessage;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Frame.Answer;
import io.rotamq.core.cluster.link.Frame.CreditUpdate;
import io.rotamq.core.cluster.link.Frame.Directed;
import io.rotamq.core.cluster.link.Frame.Flush;
import io.rotamq.core.cluster.link.Frame.Flushed;
import io.rotamq.core.cluster.link.Frame.Handover;
import io.rotamq.core.cluster.link.Frame.KeyLockQuery;
import io.rotamq.core.cluster.link.Frame.KeyLockReport;
import io.rotamq.core.cluster.link.Frame.KeyQueueMessage;
import io.rotamq.core.cluster.link.Frame.KeyReleased;
import io.rotamq.core.cluster.link.Frame.Leaving;
import io.rotamq.core.cluster.link.Frame.Moved;
import io.rotamq.core.cluster.link.Frame.NonShared;
import io.rotamq.core.cluster.link.Frame.RepeatedRequest;
import io.rotamq.core.cluster.link.Frame.Retained;
import io.rotamq.core.cluster.link.Frame.RetainedDigest;
import io.rotamq.core.cluster.link.Frame.RetainedWanted;
import io.rotamq.core.cluster.link.Frame.Session;
import io.rotamq.core.cluster.link.Frame.SessionRequest;
import io.rotamq.core.cluster.link.Frame.Unclaimed;
import io.rotamq.core.cluster.link.Frame.Verdict;
import io.rotamq.core.cluster.link.Frame.Version;
import io.rotamq.core.store.SnapshotItems;
import io.rotamq.mqtt.Publish;
import java.util.List;

/** Writes the core's frames in version 2; {@link FrameDecoder} reads them. */
public final class FrameEncoder {
    static final int QOS = 3;
    static final int RETAIN = 1 << 2;
    static final int EXPIRES = 1 << 3;
    static final int REMAINS = 1 << 4;
    static final int PROPERTIES = 1 << 5;

    private FrameEncoder() {}

    public static void write(Frame frame, WireWriter out) {
        switch (frame) {
            case NonShared copy -> message(out.begin(FrameType.NON_SHARED).varint(copy.id()), copy);
            case Directed directed -> directed(out.begin(FrameType.DIRECTED), directed);
            case Answer answer ->
                    out.begin(FrameType.ANSWER)
                            .varint(answer.id())
                            .u8(code(answer.verdict()))
                            .varint32(answer.free());
            case KeyReleased release ->
                    out.begin(FrameType.KEY_RELEASED).text(release.group()).u64(release.message());
            case CreditUpdate update -> credit(out.begin(FrameType.CREDIT_UPDATE), update);
            case KeyQueueMessage keyed ->
                    message(
                            out.begin(FrameType.KEY_QUEUE_MESSAGE)
                                    .varint(keyed.id())
                                    .text(keyed.group())
                                    .varint(keyed.after())
                                    .varint(keyed.seniority())
                                    .flag(keyed.stored()),
                            keyed.message());
            case KeyLockQuery query ->
                    out.begin(FrameType.KEY_LOCK_QUERY).text(query.group()).varint(query.round());
            case KeyLockReport report -> {
                out.begin(FrameType.KEY_LOCK_REPORT)
                        .text(report.group())
                        .varint(report.round())
                        .varint(report.adopted());
                messages(out, report.held());
                out.flag(report.last());
            }
            case Leaving leaving -> out.begin(FrameType.LEAVING).varint(leaving.incarnation());
            case SessionRequest take -> take(out.begin(FrameType.SESSION_REQUEST), take);
            case RepeatedRequest(var take) -> take(out.begin(FrameType.REPEATED_REQUEST), take);
            case Unclaimed(var id, var clientId) ->
                    out.begin(FrameType.UNCLAIMED).varint(id).text(clientId);
            case Session session -> session(out.begin(FrameType.SESSION), session);
            case Handover handover -> handover(out.begin(FrameType.HANDOVER), handover);
            case Moved moved ->
                    out.begin(FrameType.MOVED)
                            .varint(moved.id())
                            .u8(code(moved.verdict()))
                            .varint(moved.revision());
            case Flush flush ->
                    out.begin(FrameType.FLUSH).varint(flush.id()).varint(flush.revision());
            case Flushed flushed -> out.begin(FrameType.FLUSHED).varint(flushed.id());
            case Retained retained -> {
                message(out.begin(FrameType.RETAINED).varint(retained.id()), retained.message());
                version(out, retained.version());
            }
            case RetainedDigest digest -> digest(out.begin(FrameType.RETAINED_DIGEST), digest);
            case RetainedWanted wanted ->
                    texts(out.begin(FrameType.RETAINED_WANTED), wanted.topics());
            case Frame.Opaque(var channel, var body) ->
                    out.begin(FrameType.OPAQUE).varint32(channel).blob(body);
        }
        out.finish();
    }

    private static void message(WireWriter out, NonShared copy) {
        message(out, copy.message());
    }

    private static void directed(WireWriter out, Directed directed) {
        out.varint(directed.id())
                .text(directed.group())
                .text(directed.worker())
                .varint(directed.joined())
                .varint(directed.view())
                .flag(directed.held())
                .flag(directed.stored());
        message(out, directed.message());
    }

    private static void credit(WireWriter out, CreditUpdate update) {
        out.varint(update.workers().size());
        for (CreditUpdate.Credit free : update.workers()) {
            out.text(free.group()).text(free.worker()).varint(free.joined()).varint32(free.free());
        }
    }

    private static void session(WireWriter out, Session session) {
        out.varint(session.id()).flag(session.willDue());
        items(out, session.items());
        out.flag(session.last());
    }

    private static void handover(WireWriter out, Handover handover) {
        out.varint(handover.id()).text(handover.clientId());
        items(out, handover.items());
        out.flag(handover.last());
    }

    private static void digest(WireWriter out, RetainedDigest digest) {
        out.varint(digest.topics().size());
        for (RetainedDigest.Known known : digest.topics()) {
            version(out.text(known.topic()), known.version());
        }
        out.flag(digest.last());
    }

    private static void items(WireWriter out, List<SnapshotItems.Item> items) {
        out.varint(items.size());
        for (SnapshotItems.Item item : items) {
            out.text(item.kind()).blob(item.key()).blob(item.value());
        }
    }

    private static void texts(WireWriter out, List<String> texts) {
        out.varint(texts.size());
        for (String text : texts) {
            out.text(text);
        }
    }

    private static void messages(WireWriter out, List<ForwardedMessage> messages) {
        out.varint(messages.size());
        for (ForwardedMessage message : messages) {
            message(out, message);
        }
    }

    private static void version(WireWriter out, Version version) {
        out.varint(version.time()).text(version.node());
    }

    private static void message(WireWriter out, ForwardedMessage forwarded) {
        Publish publish = forwarded.publish();
        boolean expires = publish.messageExpiry() >= 0;
        boolean remains = forwarded.remaining() != ForwardedMessage.FOREVER;
        boolean properties = publish.properties().length > 0;
        out.u8(
                publish.qos()
                        | (publish.retain() ? RETAIN : 0)
                        | (expires ? EXPIRES : 0)
                        | (remains ? REMAINS : 0)
                        | (properties ? PROPERTIES : 0));
        out.topic(publish.topic()).text(forwarded.publisher()).u64(forwarded.identity());
        if (expires) {
            out.varint(publish.messageExpiry());
        }
        if (remains) {
            out.varint(forwarded.remaining());
        }
        if (properties) {
            out.blob(publish.properties());
        }
        out.blob(publish.payload());
    }

    private static int code(Verdict verdict) {
        return switch (verdict) {
            case ACCEPTED -> 0;
            case GONE -> 1;
            case BUSY -> 2;
            case TOO_LARGE -> 3;
            case UNSTORABLE -> 4;
            case NOT_OWNER -> 5;
        };
    }

    private static void take(WireWriter out, SessionRequest take) {
        out.varint(take.id())
                .text(take.clientId())
                .varint(take.epoch())
                .flag(take.discard())
                .u64(take.will());
    }
}
