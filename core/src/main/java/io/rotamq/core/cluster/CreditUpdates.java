package io.rotamq.core.cluster;

import io.rotamq.core.cluster.LocalNode.LocalShard;
import io.rotamq.core.link.Frame;
import io.rotamq.core.link.Link;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.Subscription;
import io.rotamq.core.share.Member;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Sends credit updates to peers when a member's window reopens, and periodically when they
 * underestimate it. Owned by the shard.
 */
final class CreditUpdates {
    /** What one peer believes of one member of this node. Owned by the member's shard. */
    static final class Standing {
        static final long NONE = -1;

        final Peer peer;
        final Session session;
        final Member member;

        /** The process of the peer that all this is about. */
        int process;

        /** Since when the peer knows the member. */
        long joined;

        /** The latest view that was refused: nothing sent under it is taken any more. */
        long refusedView = NONE;

        /** How much the peer thinks that the member can take. */
        int told;

        Standing(Peer peer, Session session, Member member) {
            this.peer = peer;
            this.session = session;
            this.member = member;
        }

        /**
         * What another process of the peer was told is of no interest to this one; and to one that
         * knows the member anew, for it had to be registered again, its views begin anew.
         */
        void of(int now, long since) {
            if (process != now || joined != since) {
                process = now;
                joined = since;
                refusedView = NONE;
            }
        }

        /** How much it can take now. */
        int free() {
            return session.isOnline() ? session.window().room() : 0;
        }

        /** Whether the peer gives it less than it might. */
        boolean isUnderrated(int free) {
            return free > 0 && told <= free / 2;
        }
    }

    private final LocalShard home;
    private final Link link;
    private final Map<Member, List<Standing>> standings = new LinkedHashMap<>();
    private final Set<Session> ready = new LinkedHashSet<>();

    CreditUpdates(LocalShard home, Link link) {
        this.home = home;
        this.link = link;
    }

    Standing standing(Peer peer, Session session, Member member) {
        List<Standing> all = standings.computeIfAbsent(member, m -> new ArrayList<>(2));
        for (Standing standing : all) {
            if (standing.peer == peer) {
                return standing;
            }
        }
        Standing made = new Standing(peer, session, member);
        all.add(made);
        return made;
    }

    /** A session can take something; those who were told otherwise hear it soon, together. */
    void hasRoom(Session session) {
        if (ready.isEmpty()) {
            home.later(this::tellReady);
        }
        ready.add(session);
    }

    private void tellReady() {
        Map<Peer, List<Standing>> due = new LinkedHashMap<>();
        List<Session> all = List.copyOf(ready);
        ready.clear();
        for (Session session : all) {
            for (Subscription subscription : session.subscriptions()) {
                Member member = subscription.member();
                if (member != null) {
                    standings.getOrDefault(member, List.of()).stream()
                            .filter(standing -> standing.told == 0)
                            .forEach(standing -> add(due, standing));
                }
            }
        }
        tell(due);
    }

    private static void add(Map<Peer, List<Standing>> due, Standing standing) {
        due.computeIfAbsent(standing.peer, p -> new ArrayList<>()).add(standing);
    }

    /** From time to time: what peers think too little of, and what nobody is any more. */
    void refresh() {
        Map<Peer, List<Standing>> due = new LinkedHashMap<>();
        standings.entrySet().removeIf(entry -> entry.getKey().hasLeft());
        for (List<Standing> all : standings.values()) {
            for (Standing standing : all) {
                if (standing.peer.isReachable() && standing.isUnderrated(standing.free())) {
                    add(due, standing);
                }
            }
        }
        tell(due);
    }

    private void tell(Map<Peer, List<Standing>> due) {
        due.forEach(
                (peer, all) -> {
                    List<Frame.Room.Free> members = new ArrayList<>(all.size());
                    for (Standing standing : all) {
                        int free = standing.free();
                        if (free == 0) {
                            standing.session.oweRoom();
                        } else {
                            members.add(free(standing, free));
                        }
                    }
                    if (!members.isEmpty()
                            && link.send(peer.name(), new Frame.Room(members))
                                    == Link.Sent.QUEUED) {
                        all.forEach(standing -> standing.told = standing.free());
                    }
                });
    }

    private static Frame.Room.Free free(Standing standing, int free) {
        Member member = standing.member;
        return new Frame.Room.Free(
                member.group().toString(), standing.session.clientId(), member.joined(), free);
    }

    /** A stream begins: what was told before may not have arrived. */
    void up(Peer peer) {
        for (List<Standing> all : standings.values()) {
            for (Standing standing : all) {
                if (standing.peer == peer) {
                    standing.told = 0;
                }
            }
        }
    }

    void dead(Peer peer) {
        standings.values().forEach(all -> all.removeIf(standing -> standing.peer == peer));
    }
}
