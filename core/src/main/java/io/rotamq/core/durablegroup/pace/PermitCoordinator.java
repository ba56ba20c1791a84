package io.rotamq.core.durablegroup.pace;

import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.peer.PeerMessage.PermitDemand;
import io.rotamq.core.stream.peer.PeerMessage.PermitGrant;
import io.rotamq.core.stream.peer.StreamPeer;
import io.rotamq.core.stream.peer.StreamPeers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Hands a group's permits to the leaders in turn. It stores nothing: after an election it begins
 * with an empty bucket, and waits until every node has reported the jobs that still run.
 *
 * <p>A fixed share for each leader would slow a busy partition, and cannot divide a limit of one.
 */
final class PermitCoordinator {
    private final long groupId;
    private final StreamPeers peers;
    private final Pace limits;
    private final DeliveryBucket bucket;

    /** The one that was served longest ago comes first. */
    private final LinkedHashMap<StreamPeer, Account> accounts = new LinkedHashMap<>();

    private List<Long> epochs = List.of();

    /** What a node has reported, and has been granted in that term. */
    private static final class Account {
        PermitDemand demand;
        long granted;

        Account(PermitDemand demand) {
            this.demand = demand;
            this.granted = demand.received();
        }

        long underWay() {
            return granted - demand.received();
        }
    }

    PermitCoordinator(long groupId, StreamPeers peers, EventLoop loop, Pace limits) {
        this.groupId = groupId;
        this.peers = peers;
        this.limits = limits;
        this.bucket = new DeliveryBucket(loop, this::distribute);
    }

    /** The node that coordinates; null while no partition has a leader. */
    static @Nullable StreamPeer among(StreamPeers peers) {
        return peers.leaders().isEmpty() ? null : peers.leaders().getFirst();
    }

    void limitsChanged() {
        bucket.restart(limits.rate);
    }

    void peersChanged() {
        accounts.keySet().removeIf(peer -> !peers.isOpen(peer));
        if (!epochs.equals(peers.epochs())) {
            epochs = peers.epochs();
            bucket.restart(limits.rate);
        }
        distribute();
    }

    void receive(StreamPeer from, PermitDemand demand) {
        Account account = accounts.get(from);
        if (demand.isWithdrawal() || !peers.isOpen(from)) {
            accounts.remove(from);
        } else if (account == null || account.demand.term() != demand.term()) {
            accounts.put(from, new Account(demand));
            peers.send(from, new PermitGrant(groupId, demand.term(), 0));
        } else {
            bucket.refund(demand.unused() - account.demand.unused());
            account.demand = demand;
        }
        distribute();
    }

    private void distribute() {
        if (!limits.isLimited() || !peers.all().stream().allMatch(this::isCurrent)) {
            return;
        }
        long room = limits.maxRunning == 0 ? Long.MAX_VALUE : limits.maxRunning;
        for (Account each : accounts.values()) {
            room -= each.demand.held() + each.underWay();
        }
        Map<StreamPeer, Integer> grants = new LinkedHashMap<>();
        for (StreamPeer next = nextInNeed();
                next != null && room-- > 0 && bucket.hasToken();
                next = nextInNeed()) {
            bucket.take();
            Account account = Objects.requireNonNull(accounts.get(next));
            account.granted++;
            accounts.putLast(next, account);
            grants.merge(next, 1, Integer::sum);
        }
        accounts.forEach((peer, account) -> {
            Integer permits = grants.get(peer);
            if (permits != null) {
                peers.send(peer, new PermitGrant(groupId, account.demand.term(), permits));
            }
        });
    }

    private @Nullable StreamPeer nextInNeed() {
        for (Map.Entry<StreamPeer, Account> each : accounts.entrySet()) {
            if (each.getValue().demand.wanted() > each.getValue().underWay()) {
                return each.getKey();
            }
        }
        return null;
    }

    /** A node that still believes in an earlier leader has not counted that leader's jobs. */
    private boolean isCurrent(StreamPeer peer) {
        Account account = accounts.get(peer);
        if (account == null) {
            return false;
        }
        List<Long> theirs = account.demand.epochs();
        for (int i = 0; i < theirs.size(); i++) {
            if (theirs.get(i) != 0 && theirs.get(i) != peers.epoch(i)) {
                return false;
            }
        }
        return true;
    }
}
