package io.rotamq.core.cluster.forward;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Link;
import io.rotamq.core.cluster.membership.Peer;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.Subscription;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Sends credit updates to peers when a worker's window reopens, and periodically when they
 * underestimate it. Owned by the shard.
 */
public final class CreditUpdates {
    /** The credit that one peer assumes for one local worker. */
    static final class PeerCredit {
        static final long NONE = -1;

        final Peer peer;
        final Session session;
        final Worker worker;

        /** The peer's process that this state belongs to. */
        int process;

        /** The revision at which the peer saw the worker join. */
        long joined;

        /** Deliveries sent under this window epoch or an earlier one are refused. */
        long refusedEpoch = NONE;

        /** The free credit last reported to the peer. */
        int reported;

        PeerCredit(Peer peer, Session session, Worker worker) {
            this.peer = peer;
            this.session = session;
            this.worker = worker;
        }

        /** Resets the state for a new process of the peer or a new registration of the worker. */
        void resetIfChanged(int currentProcess, long joinRevision) {
            if (process != currentProcess || joined != joinRevision) {
                process = currentProcess;
                joined = joinRevision;
                refusedEpoch = NONE;
            }
        }

        /** The worker's free credit now. */
        int free() {
            return session.isOnline() ? worker.credit() : 0;
        }

        /** Whether the peer assumes at most half of the worker's free credit. */
        boolean isUnderestimated(int free) {
            return free > 0 && reported <= free / 2;
        }
    }

    private final LocalShard shard;
    private final Link link;
    private final Map<Worker, List<PeerCredit>> peerCredits = new LinkedHashMap<>();
    private final Set<Session> ready = new LinkedHashSet<>();

    public CreditUpdates(LocalShard shard, Link link) {
        this.shard = shard;
        this.link = link;
    }

    PeerCredit credit(Peer peer, Session session, Worker worker) {
        List<PeerCredit> all = peerCredits.computeIfAbsent(worker, m -> new ArrayList<>(2));
        for (PeerCredit credit : all) {
            if (credit.peer == peer) {
                return credit;
            }
        }
        PeerCredit created = new PeerCredit(peer, session, worker);
        all.add(created);
        return created;
    }

    /** Queues an update for the peers that consider the session full. */
    public void windowReopened(Session session) {
        if (ready.isEmpty()) {
            shard.later(this::sendReady);
        }
        ready.add(session);
    }

    private void sendReady() {
        Map<Peer, List<PeerCredit>> due = new LinkedHashMap<>();
        List<Session> all = List.copyOf(ready);
        ready.clear();
        for (Session session : all) {
            for (Subscription subscription : session.subscriptions()) {
                Worker worker = subscription.worker();
                if (worker != null) {
                    peerCredits.getOrDefault(worker, List.of()).stream()
                            .filter(credit -> credit.reported == 0)
                            .forEach(credit -> add(due, credit));
                }
            }
        }
        send(due);
    }

    private static void add(Map<Peer, List<PeerCredit>> due, PeerCredit credit) {
        due.computeIfAbsent(credit.peer, p -> new ArrayList<>()).add(credit);
    }

    /** Periodically corrects underestimates and removes departed workers. */
    public void refresh() {
        Map<Peer, List<PeerCredit>> due = new LinkedHashMap<>();
        peerCredits.entrySet().removeIf(entry -> entry.getKey().hasLeft());
        for (List<PeerCredit> all : peerCredits.values()) {
            for (PeerCredit credit : all) {
                if (credit.peer.isReachable() && credit.isUnderestimated(credit.free())) {
                    add(due, credit);
                }
            }
        }
        send(due);
    }

    private void send(Map<Peer, List<PeerCredit>> due) {
        due.forEach((peer, all) -> {
            List<Frame.CreditUpdate.Credit> workers = new ArrayList<>(all.size());
            for (PeerCredit credit : all) {
                int free = credit.free();
                if (free == 0) {
                    credit.session.markCreditUpdateDue();
                } else {
                    workers.add(free(credit, free));
                }
            }
            if (!workers.isEmpty()
                    && link.send(peer.name(), new Frame.CreditUpdate(workers))
                            == Link.Sent.QUEUED) {
                all.forEach(credit -> credit.reported = credit.free());
            }
        });
    }

    private static Frame.CreditUpdate.Credit free(PeerCredit credit, int free) {
        Worker worker = credit.worker;
        return new Frame.CreditUpdate.Credit(
                worker.group().toString(), credit.session.clientId(), worker.joined(), free);
    }

    /** Earlier updates may have been lost with the previous connection. */
    public void linkUp(Peer peer) {
        for (List<PeerCredit> all : peerCredits.values()) {
            for (PeerCredit credit : all) {
                if (credit.peer == peer) {
                    credit.reported = 0;
                }
            }
        }
    }

    public void peerLost(Peer peer) {
        peerCredits.values().forEach(all -> all.removeIf(credit -> credit.peer == peer));
    }
}
