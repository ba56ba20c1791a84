package io.rotamq.core;

import io.rotamq.core.cluster.ClusterSettings;
import io.rotamq.core.durable.Luggage;
import io.rotamq.core.durable.SessionRecord.Custody;
import io.rotamq.core.link.Frame;
import io.rotamq.core.link.Meeting;
import io.rotamq.core.owner.Courier;
import io.rotamq.core.owner.Entrances;
import io.rotamq.core.owner.Entrances.Entrance;
import io.rotamq.core.owner.Entrances.Wish;
import io.rotamq.core.owner.Loop;
import io.rotamq.core.owner.OwnerRecord;
import io.rotamq.core.owner.Owners;
import io.rotamq.core.owner.Ownership;
import io.rotamq.core.owner.Request;
import io.rotamq.core.owner.Takings;
import io.rotamq.core.session.Timers.Timer;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Will;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of one shard as the other nodes see them: which this node owns, which it is about to
 * get from another, which another has got. Owned by the shard.
 *
 * <p>A session is owned by the registry's word; the revision of that is its epoch. A CONNECT waits
 * until its node owns the session, and until the node that had it has sent it, if that is to be
 * reached. What is here of a session that another node has owned since never goes on.
 */
final class Relocations implements Entrances.Outcome {
    /** Pause before the registry is asked again for a session that is here, in milliseconds. */
    private static final long ASK_AGAIN = 1_000;

    private final Shard shard;
    private final RelocationDesk desk;
    private final Owners owners;
    private final ClusterSettings settings;
    private final Loop loop;
    private final Courier courier;
    private final Entrances entrances;
    private final Takings takings;
    private final Departures departures;
    private final Handovers handovers;

    /** What this node owns by the registry's word. */
    private final Map<String, Ownership> owned = new HashMap<>();

    /** What other nodes want of sessions that are on their way to here. */
    private final Map<String, List<Runnable>> late = new HashMap<>();

    /** Clients whose records the registry has lost: nobody has published their wills. */
    private final Set<String> wiped = new HashSet<>();

    Relocations(Shard shard, RelocationDesk desk) {
        this.shard = shard;
        this.desk = desk;
        this.owners = desk.owners();
        this.settings = desk.cluster().settings();
        this.loop = desk.loop(shard);
        this.courier = new Courier(loop, desk);
        this.entrances = new Entrances(loop, owners, this);
        this.takings = new Takings(loop, desk, courier, desk.verdicts(), settings.takeoverWait());
        this.departures = new Departures(shard, desk, courier);
        this.handovers = new Handovers(shard, desk, courier, entrances);
    }

    Handovers handovers() {
        return handovers;
    }

    Departures departures() {
        return departures;
    }

    Takings takings() {
        return takings;
    }

    // ---- sessions that come

    /** Whether a CONNECT need not wait. */
    boolean owns(String clientId) {
        Ownership ownership = owned.get(clientId);
        return ownership != null
                && !ownership.isLost()
                && !entrances.has(clientId)
                && isSelf(owners.owner(clientId));
    }

    private boolean isSelf(Owners.@Nullable Known owner) {
        return owner != null && owner.node().equals(desk.self());
    }

    /** Whether a CONNECT waits for the session. */
    boolean isAwaited(String clientId) {
        return entrances.has(clientId);
    }

    /**
     * Gets the session of a client that connects.
     *
     * @param clean whether what another node has of it is not wanted
     */
    void acquire(
            String clientId, long expiry, @Nullable Will will, boolean clean, Entrance entrance) {
        entrances.acquire(
                clientId, owners.record(expiry, will), clean ? Wish.CLEAN : Wish.ALL, entrance);
    }

    @Override
    public void owned(
            String clientId, Ownership ownership, @Nullable OwnerRecord before, Wish wish) {
        owned.put(clientId, ownership);
        answerLate(clientId);
        if (before == null || owners.isOwn(before)) {
            confirm(clientId, ownership, before, wish);
            open(clientId);
        } else if (wish == Wish.NOTHING) {
            arrive(clientId, () -> {});
        } else {
            fetch(clientId, ownership, before, wish == Wish.CLEAN);
        }
    }

    private void fetch(String clientId, Ownership ownership, OwnerRecord before, boolean clean) {
        // A client that waits so long may go elsewhere, and that node would publish its will.
        Timer slow = loop.schedule(2 * settings.takeoverWait(), ownership::withdrawWill);
        takings.take(
                clientId,
                before,
                ownership.epoch(),
                clean,
                (request, luggage) -> {
                    slow.cancel();
                    arrive(
                            clientId,
                            luggage == null ? () -> {} : () -> unpack(request, luggage, false));
                });
    }

    /** No other node has the session: what is here of it goes on, unless one had it meanwhile. */
    private void confirm(
            String clientId, Ownership ownership, @Nullable OwnerRecord before, Wish wish) {
        Residence residence = shard.residences().find(clientId);
        Will recorded = before == null ? null : before.will();
        boolean unheard = wiped.remove(clientId);
        if (residence == null) {
            if (before != null
                    && recorded != null
                    && owners.leftWillDue(before, wish != Wish.ALL)) {
                ownership.claim(before.expiry(), recorded, () -> loop.publish(recorded, clientId));
            }
        } else if (before == null
                && (residence.superseded || residence.custody() != Custody.HERE)) {
            departures.fence(residence);
        } else {
            if (recorded == null && !unheard) {
                forfeitWill(residence);
            }
            goOn(residence, ownership);
        }
    }

    private void goOn(Residence residence, Ownership ownership) {
        residence.ownership = ownership;
        residence.superseded = false;
        Runnable claim = residence.unclaimedWill;
        residence.unclaimedWill = null;
        if (claim != null) {
            claim.run();
        }
        if (residence.custody() == Custody.OFFERED) {
            residence.custody(Custody.HERE);
            shard.residences().resume(residence, residence.session.lost());
        }
    }

    /** The session was another node's until now. */
    private void arrive(String clientId, Runnable unpack) {
        Residence stale = shard.residences().find(clientId);
        if (stale != null) {
            departures.fence(stale);
        }
        unpack.run();
        entrances.open(clientId);
        Residence arrived = shard.residences().find(clientId);
        if (arrived != null) {
            fade(arrived.session.relocation().meeting());
            if (arrived.client == null
                    && arrived.expiryTimer == null
                    && arrived.willTimer == null) {
                // Nobody entered it: it goes on like one that was stored.
                shard.residences().resume(arrived, arrived.session.lost());
            }
        }
        opened(clientId);
    }

    /**
     * Goes on with a session of another node that this one owns now.
     *
     * @param executed whether its will was published on the way
     */
    void unpack(Request request, Luggage luggage, boolean executed) {
        Residence residence = handovers.unpack(request, luggage);
        if (executed) {
            forfeitWill(residence);
        }
        residence.ownership = owned.get(residence.session.clientId());
    }

    private void fade(Meeting meeting) {
        if (meeting.fade(loop.now(), settings.peerWait())) {
            loop.schedule(Meeting.MEMORY, () -> fade(meeting));
        }
    }

    private void open(String clientId) {
        entrances.open(clientId);
        opened(clientId);
    }

    private void opened(String clientId) {
        Residence entered = shard.residences().find(clientId);
        if (entered == null) {
            shard.residences().ended(clientId);
        } else {
            // The will of a client that is gone before it entered is not to stay in the registry.
            recorded(entered, entered.will());
        }
        answerLate(clientId);
        review(clientId);
    }

    @Override
    public void refused(String clientId) {
        shard.residences().ended(clientId);
        answerLate(clientId);
        loop.schedule(ASK_AGAIN, () -> review(clientId));
    }

    private void answerLate(String clientId) {
        List<Runnable> wanted = late.remove(clientId);
        if (wanted != null) {
            wanted.forEach(Runnable::run);
        }
    }

    // ---- sessions that are here

    /** Tells the registry how a session is. */
    void recorded(Residence residence, @Nullable Will will) {
        if (residence.ownership == null) {
            residence.ownership = owned.get(residence.session.clientId());
        }
        if (residence.ownership != null) {
            residence.ownership.record(residence.session.expiryInterval(), will);
        }
    }

    /** Publishes a will, unless another node does; {@code publish} runs on this shard. */
    void claimWill(Residence residence, Will will, Runnable publish) {
        if (residence.ownership == null) {
            residence.unclaimedWill = () -> claimWill(residence, will, publish);
        } else {
            residence.ownership.claim(residence.session.expiryInterval(), will, publish);
        }
    }

    /**
     * Others took this node for dead and published the will. A client that is still there has to
     * connect again: so it can tell that it lives, and has a will once more.
     */
    private void forfeitWill(Residence residence) {
        if (residence.unclaimedWill != null) {
            residence.unclaimedWill = null;
            residence.session.state().will(null);
        }
        Will will = residence.will();
        Ownership ownership = residence.ownership;
        if (will == null || (ownership != null && !ownership.hasTold(will))) {
            return;
        }
        if (residence.client != null) {
            residence.client.shut(
                    ReasonCode.SERVER_BUSY,
                    "this node was taken for lost and the will was published: connect again");
        }
        if (residence.takePendingWill() != null) {
            residence.session.footprint().replaceWill(null);
            residence.session.state().will(null);
            if (ownership != null) {
                recorded(residence, null);
            }
        }
    }

    /** A session is over, its will claimed before; or nobody entered it. */
    void ended(String clientId) {
        wiped.remove(clientId);
        Ownership ownership = owned.remove(clientId);
        if (ownership == null) {
            desk.testaments().review(clientId);
        } else {
            ownership.release();
        }
    }

    /** All that is known of owners was replaced: what this node has is compared with it. */
    void reviewAll(boolean lost) {
        if (lost) {
            wiped.addAll(owned.keySet());
            owned.keySet().removeIf(clientId -> !entrances.has(clientId));
        }
        shard.residences().all().forEach(residence -> review(residence.session.clientId()));
    }

    /** Compares a session that is here with what the registry says of it. */
    void review(String clientId) {
        Residence residence = shard.residences().find(clientId);
        if (residence == null
                || residence.superseded
                || entrances.has(clientId)
                || !owners.isTold()) {
            return;
        }
        Owners.Known owner = owners.owner(clientId);
        Ownership ownership = owned.get(clientId);
        if (owner != null && !isSelf(owner)) {
            residence.superseded = true;
            shard.residences().displace(residence);
            // The new owner may still ask for it, if only on a stream that is not there yet.
            loop.schedule(2 * settings.takeoverWait(), () -> unclaimed(clientId, residence));
        } else if (owner == null || ownership == null || ownership.isLost()) {
            entrances.claim(
                    clientId,
                    residence.session.expiryInterval(),
                    present -> present == null || owners.isOwn(present),
                    null);
        } else if (owner.executed()) {
            forfeitWill(residence);
        }
    }

    // ---- sessions that go

    /** Its new owner has not asked for it. */
    private void unclaimed(String clientId, Residence residence) {
        if (shard.residences().find(clientId) == residence) {
            departures.awaitUnwanted(clientId, () -> fence(clientId, residence));
        }
    }

    private void fence(String clientId, Residence residence) {
        if (!residence.superseded || shard.residences().find(clientId) != residence) {
            return;
        }
        if (entrances.has(clientId)) {
            loop.schedule(ASK_AGAIN, () -> fence(clientId, residence));
            return;
        }
        owned.remove(clientId);
        departures.fence(residence);
    }

    /** Another node owns a session, and wants it. */
    void take(String from, Frame.Take take) {
        String clientId = take.clientId();
        Ownership ownership = owned.get(clientId);
        boolean newer = ownership != null && ownership.epoch() > take.epoch();
        if (entrances.has(clientId) && !newer) {
            // It is on its way to here: what becomes of it is known then.
            late.computeIfAbsent(clientId, _ -> new ArrayList<>()).add(() -> take(from, take));
            return;
        }
        Residence residence = shard.residences().find(clientId);
        if (newer && (residence == null || residence.ownership == ownership)) {
            departures.deny(from, take);
            return;
        }
        if (!newer) {
            owned.remove(clientId);
        }
        // If it is newer the other was the owner before: this node asks it in turn, and gets all.
        departures.take(from, take);
    }

    /**
     * The node goes down: sessions that outlive their connections go to the others, each when the
     * registry has its will as it is. Their clients are gone already.
     *
     * @return whether all have gone that can
     */
    boolean handOver() {
        handovers.close();
        if (desk.cluster().isLast()) {
            return isAtRest();
        }
        boolean heirs = !desk.cluster().heirs().isEmpty();
        for (Residence residence : shard.residences().all()) {
            if (!heirs || !departures.hasRoom()) {
                break;
            }
            Ownership ownership = residence.ownership;
            boolean settled =
                    ownership != null
                            && ownership.isSettled()
                            && owns(residence.session.clientId());
            // The end of the session before it would give up the ownership that the heir asks for.
            if (settled
                    && residence.client == null
                    && !shard.residences().isEnding(residence.session.clientId())) {
                departures.handOver(residence);
            }
        }
        return shard.residences().size() == 0 && !departures.hasOffers() && isAtRest();
    }

    /** Whether nothing is on its way from here or to here. */
    boolean isAtRest() {
        return entrances.isEmpty() && departures.isAtRest() && owners.isSettled();
    }

    /** What was asked of a node that is gone is never answered. */
    void dead(String peer) {
        takings.dead(peer);
        handovers.dead(peer);
        departures.dead(peer);
        courier.dead(peer);
    }
}
