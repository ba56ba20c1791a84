package io.rotamq.replication.placement;

import io.rotamq.core.registry.RecordFields;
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
        Set<String> lagging) {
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
                Set.of());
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
                name, id, term, leader, index, voters, next, adding, recoverable, lagging);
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
                Set.of());
    }

    RecordFields facts() {
        return new RecordFields()
                .with("id", id.toString())
                .with("term", term)
                .with("leader", leader)
                .with("index", index)
                .with("voters", String.join(" ", new TreeSet<>(voters)))
                .with("joining", String.join(" ", new TreeSet<>(joining)))
                .with("adding", adding)
                .with("recoverable", recoverable ? 1 : 0)
                .with("lagging", String.join(" ", new TreeSet<>(lagging)));
    }

    static GroupRecord of(GroupName name, RecordFields facts) {
        return new GroupRecord(
                name,
                UUID.fromString(facts.text("id", "")),
                facts.number("term", 0),
                facts.text("leader", ""),
                facts.number("index", 0),
                words(facts.text("voters", "")),
                words(facts.text("joining", "")),
                facts.text("adding", ""),
                facts.number("recoverable", 0) == 1,
                words(facts.text("lagging", "")));
    }

    private static Set<String> words(String text) {
        return text.isEmpty() ? Set.of() : Set.copyOf(List.of(text.split(" ", -1)));
    }
}
