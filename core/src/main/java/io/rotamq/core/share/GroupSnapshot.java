package io.rotamq.core.share;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.strategy.Candidate;
import io.rotamq.core.strategy.ConnectionDetails;
import io.rotamq.core.strategy.Recipient;
import io.rotamq.core.strategy.Roster;
import io.rotamq.core.strategy.Strategy;
import io.rotamq.core.strategy.Window;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A group as operators see it. Any thread can take one, without locks or the help of a shard, so
 * its figures may be from slightly different moments.
 *
 * @param owner index of the shard that owns the backlog
 * @param cursor the next index in the rotation, if the strategy has one cursor per group; else -1
 * @param next the next or active client; null if that depends on the message
 * @param members in rotation order
 * @param drops the group's dropped messages since its creation, for each reason that occurred
 */
public record GroupSnapshot(
        String shareName,
        String filter,
        GroupSettings settings,
        int owner,
        long cursor,
        @Nullable String next,
        Waiting waiting,
        List<MemberSnapshot> members,
        Map<DropReason, Long> drops) {

    /**
     * The group's backlog.
     *
     * @param messages on their way to the backlog, in it, or being dispatched from it
     * @param bytes the size of those messages
     * @param lines the number of queues: one, or one per key, topic or publisher
     * @param longestLine the greatest length of any queue since the backlog was last empty
     * @param keysInFlight routing keys that are locked by an unfinished delivery
     * @param behind whether publishers are being slowed
     * @param dropping whether the oldest messages are dropped because slowing did not help in time
     * @param retrying failed messages that wait for their next attempt
     */
    public record Waiting(
            int messages,
            long bytes,
            int lines,
            int longestLine,
            int keysInFlight,
            boolean behind,
            boolean dropping,
            int retrying) {
        /** Without failed messages. */
        public Waiting(
                int messages,
                long bytes,
                int lines,
                int longestLine,
                int keysInFlight,
                boolean behind,
                boolean dropping) {
            this(messages, bytes, lines, longestLine, keysInFlight, behind, dropping, 0);
        }
    }

    /**
     * One member.
     *
     * @param node the node that has the session; null for this one
     * @param shard index of the shard that owns the session; -1 on another node
     * @param qos the granted QoS
     * @param keepsTurn whether messages are queued for it while it is offline
     * @param keyFilters globs of the keys that it accepts; empty for all keys
     * @param connection null while the client is offline
     */
    public record MemberSnapshot(
            String clientId,
            @Nullable String node,
            int shard,
            int qos,
            boolean keepsTurn,
            List<String> keyFilters,
            @Nullable ConnectionSnapshot connection,
            Tally.Counts counts) {}

    /**
     * A member's current connection.
     *
     * @param window the number of QoS 1 and 2 deliveries that may be in flight
     * @param used how many of them are in use, by this group or other subscriptions
     * @param socketFull whether the client does not read fast enough
     */
    public record ConnectionSnapshot(
            String remoteAddress, int window, int used, boolean socketFull) {}

    /** The number of connected members. */
    public int connected() {
        int connected = 0;
        for (MemberSnapshot member : members) {
            connected += member.connection() == null ? 0 : 1;
        }
        return connected;
    }

    /** The counts of all members together. */
    public Tally.Counts counts() {
        Tally.Counts sum = Tally.Counts.NONE;
        for (MemberSnapshot member : members) {
            sum = sum.plus(member.counts());
        }
        return sum;
    }

    static GroupSnapshot of(Group group, DropCounts drops) {
        Roster roster = group.roster();
        List<MemberSnapshot> members = new ArrayList<>(roster.size());
        for (int i = 0; i < roster.size(); i++) {
            members.add(member(Member.of(roster.member(i))));
        }
        Strategy strategy = group.strategy();
        Candidate next = strategy.next(roster);
        return new GroupSnapshot(
                group.shareName(),
                group.filter().toString(),
                group.settings(),
                group.owner(),
                strategy.cursor(),
                next == null ? null : next.recipient().clientId(),
                waiting(group),
                members,
                drops.byReason());
    }

    private static Waiting waiting(Group group) {
        return new Waiting(
                group.pending(),
                group.pendingBytes(),
                group.backlog.queues(),
                group.backlog.longestQueue(),
                group.backlog.lockCount(),
                group.isBehind(),
                group.backpressure().hasTimedOut(),
                group.backlog.retrying());
    }

    private static MemberSnapshot member(Member member) {
        Recipient recipient = member.recipient();
        ConnectionDetails details = recipient.connectionDetails();
        Window window = recipient.window();
        return new MemberSnapshot(
                recipient.clientId(),
                recipient.node(),
                recipient.shard(),
                member.grant().qos(),
                member.queuesWhileOffline(),
                member.keys().globs(),
                details == null
                        ? null
                        : new ConnectionSnapshot(
                                details.remoteAddress(),
                                details.window(),
                                Math.max(0, details.window() - window.free()),
                                window.peek() == Window.BLOCKED),
                member.tally().counts());
    }
}
