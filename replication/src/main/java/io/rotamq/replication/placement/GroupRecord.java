package io.rotamq.replication.placement;

import io.rotamq.core.cluster.registry.RecordFields;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * A Raft group as its leader last reported it. It changes by compare-and-set, and lists a peer
 * before Raft counts on it: the peer enters {@code joining} itself, and the leader names it in
 * {@code adding} before it changes the configuration. So an unlisted replica is safe to delete. A
 * voter enters {@code joining} when its replica is damaged: the leader takes its vote away, and
 * only then may it start again empty.
 *
 * @param term 0 until the group is established; nothing has been acknowledged before
 * @param index of the configuration that has these voters
 * @param voters none if the group was dropped
 * @param adding empty if no peer is being added
 * @param recoverable whether the store has content to adopt
 * @param lagging the voters that do not answer the leader or are far behind it
 * @param unused whether the group has certainly acknowledged nothing: it is opened only after etcd
 *     has a record without this mark
 */
public record GroupRecord(
        GroupName name,
        UUID id,
        long term,
        String leader,
        long index,
        Set<String> voters,
        Set<String> joining,
        String adding,
        boolean recoverable,
        Set<String> lagging,
        boolean unused) {
    private static final String UNUSED = "unused";

    /** A group that its first voter is about to bootstrap. */
    public static GroupRecord proposed(GroupName name, String creator) {
        return new GroupRecord(
                name,
                UUID.randomUUID(),
                0,
                creator,
                0,
                Set.of(creator),
                Set.of(),
                "",
                false,
                Set.of(),
                true);
    }

    /** A group whose content is in a backup only, which the node is expected to restore. */
    public static GroupRecord inBackup(GroupName name, String node) {
        return new GroupRecord(
                name,
                UUID.randomUUID(),
                1,
                "",
                0,
                Set.of(PeerRecord.backupId(node)),
                Set.of(),
                "",
                true,
                Set.of(),
                false);
    }

    /** As {@link #proposed}, from a backup: if its creator dies, no node may create it empty. */
    public static GroupRecord restoring(GroupName name, String creator) {
        return new GroupRecord(
                name,
                UUID.randomUUID(),
                0,
                creator,
                0,
                Set.of(creator),
                Set.of(),
                "",
                true,
                Set.of(),
                false);
    }

    public boolean isEstablished() {
        return term > 0;
    }

    public boolean isDropped() {
        return voters.isEmpty();
    }

    /** All peers that hold a replica or are building one, sorted. */
    public Set<String> peers() {
        Set<String> peers = new TreeSet<>(voters);
        peers.addAll(joining);
        if (!adding.isEmpty()) {
            peers.add(adding);
        }
        return peers;
    }

    /** The voters that have reported their replica as damaged. */
    public Set<String> damaged() {
        Set<String> damaged = new TreeSet<>(voters);
        damaged.retainAll(joining);
        return damaged;
    }

    public GroupRecord withJoining(String peer, boolean joins) {
        Set<String> next = new HashSet<>(joining);
        if (joins) {
            next.add(peer);
        } else {
            next.remove(peer);
        }
        return new GroupRecord(
                name, id, term, leader, index, voters, next, adding, recoverable, lagging, unused);
    }

    GroupRecord used() {
        return new GroupRecord(
                name,
                id,
                term,
                leader,
                index,
                voters,
                joining,
                adding,
                recoverable,
                lagging,
                false);
    }

    /** A record of any kind, as it is stored, without the mark {@link #unused}. */
    static String withoutUnusedMark(String record) {
        RecordFields fields = RecordFields.parse(record);
        return fields.number(UNUSED, 0) == 1 ? fields.with(UNUSED, 0).toString() : record;
    }

    /** No leader can overwrite it, and every replica is deleted. */
    public GroupRecord dropped() {
        return new GroupRecord(
                name,
                id,
                Long.MAX_VALUE,
                "",
                Long.MAX_VALUE,
                Set.of(),
                Set.of(),
                "",
                false,
                Set.of(),
                false);
    }

    RecordFields fields() {
        return new RecordFields()
                .with("id", id.toString())
                .with("term", term)
                .with("leader", leader)
                .with("index", index)
                .with("voters", String.join(" ", new TreeSet<>(voters)))
                .with("joining", String.join(" ", new TreeSet<>(joining)))
                .with("adding", adding)
                .with("recoverable", recoverable ? 1 : 0)
                .with("lagging", String.join(" ", new TreeSet<>(lagging)))
                .with(UNUSED, unused ? 1 : 0);
    }

    static GroupRecord of(GroupName name, RecordFields fields) {
        return new GroupRecord(
                name,
                UUID.fromString(fields.text("id", "")),
                fields.number("term", 0),
                fields.text("leader", ""),
                fields.number("index", 0),
                words(fields.text("voters", "")),
                words(fields.text("joining", "")),
                fields.text("adding", ""),
                fields.number("recoverable", 0) == 1,
                words(fields.text("lagging", "")),
                fields.number(UNUSED, 0) == 1);
    }

    private static Set<String> words(String text) {
        return text.isEmpty() ? Set.of() : Set.copyOf(List.of(text.split(" ", -1)));
    }
}
