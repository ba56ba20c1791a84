package io.rotamq.core.strategy;

import io.rotamq.core.flow.Window;
import io.rotamq.core.index.Ranks;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of a group's members, and of its rotation: the members that can currently
 * be chosen. Local members come first, in the order in which they joined, then those of other
 * nodes, by node and join order. A change creates a new roster, so every shard reads a consistent
 * one.
 */
public final class Roster {
    /** The first join position of members on other nodes, which sort after all local ones. */
    public static final long ELSEWHERE = 1L << 62;

    private static final AtomicLong STAMPS = new AtomicLong();
    public static final Roster EMPTY = new Roster(Ranks.none(), Ranks.none());

    private final Ranks<Candidate> members;
    private final Ranks<Candidate> rotation;
    private final long stamp = STAMPS.incrementAndGet();

    /** Built on first use; racing shards build equal arrays. */
    private long @Nullable [] hashes;

    private Roster(Ranks<Candidate> members, Ranks<Candidate> rotation) {
        this.members = members;
        this.rotation = rotation;
    }

    /** This roster with a new member, at its join position. */
    public Roster with(Candidate member) {
        Ranks<Candidate> next = member.isInRotation() ? rotation.with(member) : rotation;
        return new Roster(members.with(member), next);
    }

    public Roster without(Candidate member) {
        int at = members.find(member.position());
        if (at < 0) {
            return this;
        }
        int index = rotation.find(member.position());
        return new Roster(members.without(at), index < 0 ? rotation : rotation.without(index));
    }

    /**
     * This roster with the member added to or removed from the rotation, as its state now requires.
     */
    public Roster refreshed(Candidate member) {
        int index = rotation.find(member.position());
        boolean inRotation = member.isInRotation();
        if (index >= 0 == inRotation || members.find(member.position()) < 0) {
            return this;
        }
        return new Roster(members, inRotation ? rotation.with(member) : rotation.without(index));
    }

    /** This roster with its rotation recomputed. */
    public Roster refreshed() {
        List<Candidate> next = new ArrayList<>();
        members.forEach(
                member -> {
                    if (member.isInRotation()) {
                        next.add(member);
                    }
                });
        return new Roster(members, Ranks.of(next));
    }

    /** A copy with a new stamp, for when a member's grant or key filter has changed. */
    public Roster restamped() {
        return new Roster(members, rotation);
    }

    /** Whether a member has this join position. */
    public boolean has(long position) {
        return members.find(position) >= 0;
    }

    /** Whether the group has no member, online or offline. */
    public boolean isEmpty() {
        return members.size() == 0;
    }

    public int size() {
        return members.size();
    }

    /**
     * The number of members in the rotation: the connected ones, and offline ones that get messages
     * queued.
     */
    public int rotationSize() {
        return rotation.size();
    }

    /** The number of local members in the rotation; they come first. */
    public int localRotationSize() {
        int size = rotation.size();
        if (size == 0 || rotation.get(size - 1).position() < ELSEWHERE) {
            return size;
        }
        return -1 - rotation.find(ELSEWHERE);
    }

    public Candidate inRotation(int index) {
        return rotation.get(index);
    }

    public Candidate member(int index) {
        return members.get(index);
    }

    /**
     * The rotation index of the member with that join position, or {@code -1 - i} if it is not in
     * the rotation and would be inserted at {@code i}.
     *
     * @param hint the index to check first
     */
    int find(long position, int hint) {
        return hint < rotation.size() && rotation.get(hint).position() == position
                ? hint
                : rotation.find(position);
    }

    /** Unique among the rosters of all groups, so it can key cached results. */
    long stamp() {
        return stamp;
    }

    /** The members' hashes by rotation index. The caller must not modify the array. */
    long[] hashes() {
        long[] built = hashes;
        if (built == null) {
            built = new long[rotation.size()];
            for (int i = 0; i < built.length; i++) {
                built[i] = rotation.get(i).hash();
            }
            hashes = built;
        }
        return built;
    }

    /** Whether any connected member is blocked by a full socket. */
    public boolean hasBlockedMember() {
        for (int i = 0; i < rotation.size(); i++) {
            if (rotation.get(i).window().peek() == Window.BLOCKED) {
                return true;
            }
        }
        return false;
    }

    /** Whether some member is connected, on any node. */
    public boolean hasOnlineMember() {
        for (int i = 0; i < rotation.size(); i++) {
            if (rotation.get(i).recipient().isOnline()) {
                return true;
            }
        }
        return false;
    }
}
