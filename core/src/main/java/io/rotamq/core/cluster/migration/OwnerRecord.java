package io.rotamq.core.cluster.migration;

import io.rotamq.core.cluster.registry.RecordFields;
import io.rotamq.core.session.lifecycle.ClusterSessions;
import io.rotamq.core.session.lifecycle.SessionUser;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The registry record of the node that owns a client's session. The record's revision is the epoch
 * of the ownership: a node with an older epoch has lost the session.
 *
 * @param incarnation the node's process that acquired the session
 * @param serial identifies this acquisition in the whole cluster
 * @param expiry Session Expiry Interval in seconds
 * @param will to be published if the node is lost. Only the node whose write removes it from the
 *     record may publish it.
 * @param replaced the previous record, if another acquisition wrote it; otherwise null
 * @param willPublisher the serial of the node that presumed the owner dead and published the will;
 *     otherwise 0
 * @param source the node that has the session until the owner has stored it; otherwise null
 * @param claimed due wills whose publish may not be committed. Every derived record is without
 *     them.
 * @param user whose session it is, as {@link SessionUser#of} says; null if an earlier release wrote
 *     the record
 */
record OwnerRecord(
        String node,
        long incarnation,
        long serial,
        long expiry,
        @Nullable Will will,
        @Nullable Replaced replaced,
        long willPublisher,
        @Nullable String source,
        ClaimedWills claimed,
        @Nullable String user) {
    private static final String WILL = "will";
    private static final String CLAIMED = "claimed";

    /** The previous owner's last write, from which it learns the outcome of an unanswered one. */
    record Replaced(long serial, long epoch) {}

    OwnerRecord {
        // A session that an earlier release has accepted may have such a will.
        if (will != null && !ClusterSessions.isRecordable(will)) {
            will = null;
        }
    }

    /** A record that replaces none. */
    OwnerRecord(String node, long incarnation, long serial, long expiry, @Nullable Will will) {
        this(node, incarnation, serial, expiry, will, null, 0, null, ClaimedWills.NONE, null);
    }

    OwnerRecord withClaimed(ClaimedWills wills) {
        return new OwnerRecord(
                node,
                incarnation,
                serial,
                expiry,
                will,
                replaced,
                willPublisher,
                source,
                wills,
                user);
    }

    OwnerRecord withUser(@Nullable String name) {
        return new OwnerRecord(
                node,
                incarnation,
                serial,
                expiry,
                will,
                replaced,
                willPublisher,
                source,
                claimed,
                name);
    }

    /** Whether its will, or its lack of one, equals this. */
    boolean hasWill(@Nullable Will other) {
        return willFingerprint() == with(0, other).willFingerprint();
    }

    /** Whether any will is left to publish. */
    boolean hasWills() {
        return will != null || !claimed.isEmpty();
    }

    /** The same ownership with another expiry and will. */
    OwnerRecord with(long newExpiry, @Nullable Will newWill) {
        return new OwnerRecord(
                node,
                incarnation,
                serial,
                newExpiry,
                newWill,
                replaced,
                0,
                source,
                ClaimedWills.NONE,
                user);
    }

    /** The node that has the authoritative copy of the session. */
    String holder() {
        return source == null ? node : source;
    }

    boolean isRolledBack() {
        return incarnation == 0;
    }

    boolean isPersistent() {
        return expiry > 0 || source != null;
    }

    OwnerRecord withSource(@Nullable String holder) {
        return new OwnerRecord(
                node,
                incarnation,
                serial,
                expiry,
                will,
                replaced,
                0,
                holder,
                ClaimedWills.NONE,
                user);
    }

    /** The record of a failed migration, which names the source again but none of its processes. */
    OwnerRecord rolledBack(long oldExpiry, @Nullable Will keptWill) {
        return new OwnerRecord(
                holder(),
                0,
                serial,
                Math.max(1, oldExpiry),
                keptWill,
                replaced,
                0,
                null,
                ClaimedWills.NONE,
                user);
    }

    /** This record as the replacement of one with that epoch. */
    OwnerRecord after(OwnerRecord before, long epoch) {
        return new OwnerRecord(
                node,
                incarnation,
                serial,
                expiry,
                will,
                before.last(epoch),
                0,
                source,
                ClaimedWills.NONE,
                user);
    }

    /** This record, of that epoch, after another node has removed its will to publish it. */
    OwnerRecord willPublishedBy(long other, long epoch) {
        return new OwnerRecord(
                node,
                incarnation,
                serial,
                expiry,
                null,
                last(epoch),
                other,
                source,
                ClaimedWills.NONE,
                user);
    }

    private @Nullable Replaced last(long epoch) {
        return isWillPublished() ? replaced : new Replaced(serial, epoch);
    }

    /** Whether the owner was presumed dead and its will published. */
    boolean isWillPublished() {
        return willPublisher != 0;
    }

    /**
     * The revision of the last write with a serial, if this record shows it; otherwise 0.
     *
     * @param epoch of this record
     */
    long lastWriteOf(long writer, long epoch) {
        if (serial == writer && !isWillPublished()) {
            return epoch;
        }
        return replaced != null && replaced.serial() == writer ? replaced.epoch() : 0;
    }

    /** Seconds from the loss of the connection until the will is due [MQTT-3.1.2-8]. */
    long willDelay() {
        return will == null ? 0 : Math.min(will.delay(), expiry);
    }

    /**
     * Whether the will is due when its client reconnects and it is unknown how the old connection
     * ended. The connection is assumed to have been lost just now [MQTT-3.1.3-9].
     */
    boolean isWillDue(boolean sessionEnds) {
        return will != null && (sessionEnds || willDelay() == 0);
    }

    /** Identifies this will of this ownership between nodes; 0 without a will. */
    long willFingerprint() {
        return will == null
                ? 0
                : (serial
                                ^ (long)
                                                describe(will, WILL, new RecordFields())
                                                        .toString()
                                                        .hashCode()
                                        << 1)
                        | 1;
    }

    static OwnerRecord parse(String text) {
        RecordFields fields = RecordFields.parse(text);
        long replacedAt = fields.number("replaced-epoch", 0);
        return new OwnerRecord(
                fields.text("node", ""),
                fields.number("incarnation", 0),
                fields.number("serial", 0),
                fields.number("expiry", 0),
                will(fields, WILL),
                replacedAt == 0 ? null : new Replaced(fields.number("replaced", 0), replacedAt),
                fields.number("executor", 0),
                fields.text("source"),
                claimed(fields),
                fields.text("user"));
    }

    private static ClaimedWills claimed(RecordFields fields) {
        String node = fields.text("claimed-by");
        if (node == null) {
            return ClaimedWills.NONE;
        }
        List<Will> wills = new ArrayList<>();
        for (int i = 0; i < ClaimedWills.MAXIMUM; i++) {
            Will will = will(fields, CLAIMED + i);
            if (will != null) {
                wills.add(will);
            }
        }
        return new ClaimedWills(node, fields.number("claimed-incarnation", 0), wills);
    }

    private static @Nullable Will will(RecordFields fields, String prefix) {
        String topic = fields.text(prefix);
        TopicName name =
                topic == null ? null : TopicName.parse(topic.getBytes(StandardCharsets.UTF_8));
        if (name == null) {
            return null;
        }
        return new Will(
                name,
                bytes(fields, prefix + "-payload"),
                (int) fields.number(prefix + "-qos", 0),
                fields.number(prefix + "-retain", 0) != 0,
                fields.number(prefix + "-delay", 0),
                fields.number(prefix + "-expiry", -1),
                bytes(fields, prefix + "-properties"),
                fields.text(prefix + "-user"));
    }

    private static byte[] bytes(RecordFields fields, String name) {
        try {
            return Base64.getUrlDecoder().decode(fields.text(name, ""));
        } catch (IllegalArgumentException e) {
            // Damaged: one record must not stop the node.
            return new byte[0];
        }
    }

    @Override
    public String toString() {
        RecordFields fields =
                new RecordFields()
                        .with("node", node)
                        .with("incarnation", incarnation)
                        .with("serial", serial)
                        .with("expiry", expiry);
        if (replaced != null) {
            fields.with("replaced", replaced.serial()).with("replaced-epoch", replaced.epoch());
        }
        if (user != null) {
            fields.with("user", user);
        }
        if (source != null) {
            fields.with("source", source);
        }
        if (isWillPublished()) {
            fields.with("executor", willPublisher);
        }
        if (will != null) {
            write(will, WILL, fields);
        }
        if (!claimed.isEmpty()) {
            fields.with("claimed-by", claimed.node())
                    .with("claimed-incarnation", claimed.incarnation());
        }
        for (int i = 0; i < claimed.wills().size(); i++) {
            write(claimed.wills().get(i), CLAIMED + i, fields);
        }
        return fields.toString();
    }

    private static void write(Will last, String prefix, RecordFields fields) {
        if (last.username() != null) {
            // Not part of the fingerprint, which nodes without this field must compute identically.
            fields.with(prefix + "-user", last.username());
        }
        describe(last, prefix, fields);
    }

    private static RecordFields describe(Will last, String prefix, RecordFields fields) {
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        return fields.with(prefix, last.topic().toString())
                .with(prefix + "-payload", base64.encodeToString(last.payload()))
                .with(prefix + "-qos", last.qos())
                .with(prefix + "-retain", last.retain() ? 1 : 0)
                .with(prefix + "-delay", last.delay())
                .with(prefix + "-expiry", last.messageExpiry())
                .with(prefix + "-properties", base64.encodeToString(last.properties()));
    }
}
