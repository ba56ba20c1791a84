package io.rotamq.core.cluster;

import io.rotamq.core.link.Frame;
import io.rotamq.core.registry.MemberRecord;
import io.rotamq.core.share.Group;
import io.rotamq.core.share.Hold;
import io.rotamq.core.share.Member;
import io.rotamq.core.strategy.Attachment;
import io.rotamq.core.strategy.Grant;
import io.rotamq.core.strategy.Message;
import io.rotamq.core.strategy.Recipient;
import io.rotamq.core.strategy.Window;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The session of a member on another node, seen from this one: whether it is there, and how much it
 * can take. That is a guess, set right by every answer. All shards claim from the window; what
 * follows from answers and from the registry is done under the monitor, which is never held while
 * something else is waited for.
 *
 * <p>The epoch of the window is the view that {@link Frame.Directed} speaks of. When the member
 * turns out to be full or gone the epoch rises; in a group that has an order, nothing is given out
 * until all that was claimed under the old one has been answered ({@link Group#awaitReturns}).
 */
final class RemoteSession implements Recipient {
    /** How often it is found full before it is tried all the same. */
    private static final int PROBES = 5;

    /** What follows from an answer. */
    enum Effect {
        NOTHING,
        /** It can take something, which it could not before. */
        ROOM,
        /** All that was under way when it was lost has come back. */
        RETURNED
    }

    /** What lanes have for a client identifier, which no client has. */
    static final String LANES = "";

    /** Messages for lanes on another node that may be unanswered. */
    static final int LANE_WINDOW = 1_000;

    private static final MemberRecord OF_LANES =
            new MemberRecord(2, true, false, false, LANE_WINDOW, Long.MAX_VALUE, List.of());

    private final Peer peer;
    private final String clientId;
    private final long joined;
    private final long generation;
    private final boolean durable;
    private final Window window = new Window();
    private volatile MemberRecord record;

    /** Its node says that it is not there, whatever the registry says. */
    private volatile boolean gone;

    /** It is not asked for a while: its node does not answer, or cannot take anything. */
    private volatile boolean paused;

    /** It is a member no more. */
    private volatile boolean left;

    private boolean open;

    /** Credit given to the window in this epoch, and how much of it was claimed and answered. */
    private long granted;

    private long answered;

    /**
     * The latest word of how much it can take, and the place of that word in what its node said.
     */
    private int told;

    private long toldAt;

    /** How often it was found full with nothing under way. */
    private int probes;

    /** Claims of earlier epochs that are still to come back, where a group waits for that. */
    private final Map<Long, Long> fences = new HashMap<>(0);

    private @Nullable Member member;
    private volatile long keptUntil;

    RemoteSession(Peer peer, String clientId, long joined, MemberRecord record) {
        this.peer = peer;
        this.clientId = clientId;
        this.joined = joined;
        this.generation = isLanes() ? 0 : Math.max(joined, peer.registered);
        this.record = record;
        this.durable = record.durable();
    }

    /**
     * The lanes of a group that another node keeps: they take messages as a member does, and say
     * likewise for how many there is room.
     */
    static RemoteSession ofLanes(Peer keeper, Group group) {
        RemoteSession lanes = new RemoteSession(keeper, LANES, 0, OF_LANES);
        lanes.member(new Member(group, lanes, Grant.of(2, false, false, 0, 0)));
        lanes.reconsider();
        return lanes;
    }

    boolean isLanes() {
        return clientId.isEmpty();
    }

    /** What arrived before that waited in the lanes while this node kept them. */
    void keptUntil(long arrival) {
        keptUntil = arrival;
    }

    /**
     * Where a message goes in the lanes.
     *
     * @param hold of the delivery that did not finish, if there was one
     */
    long seniority(Message message, @Nullable Hold hold) {
        return hold != null
                ? Frame.Lane.RETURNED
                : Math.clamp(
                        keptUntil - message.arrival(), Frame.Lane.NEW, Frame.Lane.RETURNED - 1);
    }

    /** Before others see it. */
    void member(Member made) {
        member = made;
    }

    Member member() {
        Member made = member;
        if (made == null) {
            throw new IllegalStateException("not a member yet");
        }
        return made;
    }

    Peer peer() {
        return peer;
    }

    /** Revision at which it became a member. */
    long joined() {
        return joined;
    }

    /**
     * Tells its node that window epochs have restarted. {@link #joined} cannot: the record of a
     * persistent member outlives the registration of its node, and this object does not.
     */
    long generation() {
        return generation;
    }

    MemberRecord record() {
        return record;
    }

    @Override
    public String clientId() {
        return clientId;
    }

    @Override
    public int shard() {
        return -1;
    }

    @Override
    public boolean isLocal() {
        return false;
    }

    @Override
    public String node() {
        return peer.name();
    }

    @Override
    public Window window() {
        return window;
    }

    @Override
    public boolean isOnline() {
        return record.online() && peer.isReachable() && !gone && !left;
    }

    @Override
    public @Nullable Attachment attachment() {
        MemberRecord now = record;
        return isOnline() ? new Attachment(peer.name(), now.window(), now.largest()) : null;
    }

    /** Whether its node would keep something for it. */
    @Override
    public boolean isPersistent() {
        return record.outlives() && peer.isReachable() && !gone && !paused;
    }

    @Override
    public boolean isDurable() {
        return durable;
    }

    @Override
    public boolean fits(Message message, Grant grant) {
        return record.fits(message.publish(), grant.qosOf(message));
    }

    /** The registry says something new of it; the group has to be refreshed then. */
    synchronized void update(MemberRecord next) {
        record = next;
        gone = false;
        reconsider();
    }

    /** Its node can be reached, or cannot; the group has to be refreshed then. */
    synchronized void reconsider() {
        boolean there = isOnline();
        if (there && !open) {
            open(record.window());
        } else if (!there && open) {
            close();
        }
    }

    /** It is a member no more: what is under way may still come back. */
    synchronized void leave() {
        left = true;
        if (open) {
            close();
        }
    }

    private void open(int credit) {
        open = true;
        paused = false;
        begin(credit);
    }

    private void begin(int credit) {
        granted = credit;
        answered = 0;
        told = credit;
        window.open(credit);
    }

    private void close() {
        fence();
        open = false;
        window.close();
    }

    /** Before others are chosen. */
    private void fence() {
        long underWay = granted - window.suspend() - answered;
        if (underWay > 0 && member().group().hasSuccession()) {
            fences.put(window.epoch(), underWay);
            member().group().awaitReturns();
        }
    }

    /**
     * A message that a credit was claimed for was accepted.
     *
     * @param order of the answer in all that its node said: shards look at answers when they come
     *     to it, and what was said later may be known by then
     */
    synchronized Effect accepted(long view, int free, long order) {
        if (!isCurrent(view)) {
            return passed(view);
        }
        answered++;
        hears(free, order);
        return level();
    }

    private void hears(int free, long order) {
        if (order > toldAt) {
            toldAt = order;
            told = free;
        }
    }

    /** The node says how much it can take. */
    synchronized Effect room(int free, long order) {
        gone = false;
        paused = false;
        hears(free, order);
        if (open) {
            return level();
        }
        if (isOnline()) {
            open(free);
            return free > 0 ? Effect.ROOM : Effect.NOTHING;
        }
        return Effect.NOTHING;
    }

    /** So much is free there as was told, what is under way not counted. */
    private Effect level() {
        probes = 0;
        boolean none = window.free() == 0;
        int more = window.adjust((int) (told - granted + answered));
        granted += more;
        return none && more > 0 ? Effect.ROOM : Effect.NOTHING;
    }

    /** It turned out to be full, unless it was told later that it has room. */
    synchronized Effect refused(long view, long order) {
        if (!isCurrent(view)) {
            // Nothing can be kept for it now, either: it is asked again, but not at once.
            pause(view);
            return Effect.NOTHING;
        }
        hears(0, order);
        fence();
        begin(told);
        return told > 0 ? Effect.ROOM : Effect.NOTHING;
    }

    /** It cannot be asked now, and nobody will say when it can. */
    synchronized void pause(long view) {
        boolean news = view == window.epoch();
        if (isCurrent(view)) {
            fence();
            begin(0);
        }
        if (news) {
            paused = true;
            peer.pause(this);
        }
    }

    /** It turned out not to be there; true if that is news, and nothing later was heard of it. */
    synchronized boolean lost(long view, long order) {
        if (view != window.epoch() || gone) {
            return false;
        }
        if (order < toldAt) {
            refused(view, order);
            return false;
        }
        gone = true;
        if (open) {
            close();
        }
        return true;
    }

    /** Tries again after a {@link #pause}. */
    synchronized Effect resume() {
        if (!paused) {
            return Effect.NOTHING;
        }
        paused = false;
        if (open) {
            int more = window.adjust(1);
            granted += more;
        }
        return Effect.ROOM;
    }

    /**
     * Asked from time to time: it is tried if all the time it was full, with nothing under way, or
     * paused, for its node had nothing to say, or gone while the registry says that it is there.
     */
    synchronized Effect probe() {
        boolean idle =
                paused
                        || (gone && record.online())
                        || (open && window.free() == 0 && granted == answered);
        probes = idle ? probes + 1 : 0;
        if (probes < PROBES) {
            return Effect.NOTHING;
        }
        probes = 0;
        if (gone) {
            gone = false;
            reconsider();
            return Effect.ROOM;
        }
        if (paused) {
            return resume();
        }
        granted += window.adjust(1);
        return Effect.ROOM;
    }

    /** A message that a credit was claimed for does not go there, or is known to come back. */
    synchronized Effect returned(long view) {
        if (!isCurrent(view)) {
            return passed(view);
        }
        return window.release() ? Effect.ROOM : Effect.NOTHING;
    }

    private boolean isCurrent(long view) {
        return open && view == window.epoch();
    }

    private Effect passed(long view) {
        Long left = fences.get(view);
        if (left == null) {
            return Effect.NOTHING;
        }
        if (left > 1) {
            fences.put(view, left - 1);
            return Effect.NOTHING;
        }
        fences.remove(view);
        return Effect.RETURNED;
    }
}
