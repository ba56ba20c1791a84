package io.rotamq.core;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.Cluster.SessionFrames;
import io.rotamq.core.link.Frame;
import io.rotamq.core.link.Link;
import io.rotamq.core.owner.Loop;
import io.rotamq.core.owner.OtherNodes;
import io.rotamq.core.owner.Owners;
import io.rotamq.core.owner.Questions;
import io.rotamq.core.owner.Request;
import io.rotamq.core.owner.Testaments;
import io.rotamq.core.owner.Verdicts;
import io.rotamq.core.port.Counter;
import io.rotamq.core.session.Timers.Timer;
import io.rotamq.core.strategy.Publisher;
import io.rotamq.mqtt.Will;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Where sessions that change their node are asked for and handed over: passes what peers and the
 * registry say to the shard that it is about. Called by threads of the link and of the registry.
 */
final class RelocationDesk implements SessionFrames, OtherNodes, Owners.Listener {
    /** Low bits of an identifier: the shard that asked. */
    private static final int SHARD_BITS = 6;

    /** High bits: the process, as far as those of one node follow each other. */
    private static final int PROCESS_SHIFT = 40;

    private static final long PROCESSES = 0xFFFF;

    private final Node node;
    private final Cluster cluster;
    private final Owners owners;
    private final Testaments testaments;
    private final Verdicts verdicts = new Verdicts();
    private final Questions questions = new Questions();

    private final AtomicLong requests;

    RelocationDesk(Node node, Cluster cluster, Owners owners) {
        this.node = node;
        this.cluster = cluster;
        this.owners = owners;
        // What another process of this node asked was answered to that.
        this.requests =
                new AtomicLong((cluster.ports().incarnation() & PROCESSES) << PROCESS_SHIFT);
        this.testaments =
                new Testaments(loop(node.shard(0)), owners, this, id -> node.home(id) != null);
    }

    Loop loop(Shard shard) {
        return new ShardLoop(shard, requests);
    }

    private record ShardLoop(Shard shard, AtomicLong requests) implements Loop {
        @Override
        public void execute(Runnable action) {
            shard.execute(action);
        }

        @Override
        public Timer schedule(long millis, Runnable action) {
            return shard.timerQueue().schedule(now() + millis, action);
        }

        @Override
        public long now() {
            return shard.now();
        }

        @Override
        public long request() {
            return requests.incrementAndGet() << SHARD_BITS | shard.index();
        }

        @Override
        public void publish(Will will, String clientId) {
            shard.publishWill(will, new Publisher(clientId));
        }

        @Override
        public void doubtWill() {
            shard.meter().count(Counter.CLUSTER_WILLS_UNCERTAIN);
        }
    }

    String self() {
        return cluster.ports().node();
    }

    Cluster cluster() {
        return cluster;
    }

    Owners owners() {
        return owners;
    }

    Verdicts verdicts() {
        return verdicts;
    }

    Questions questions() {
        return questions;
    }

    Testaments testaments() {
        return testaments;
    }

    @Override
    public boolean isReachable(String peer) {
        return cluster.isReachable(peer);
    }

    @Override
    public boolean isExpected(String peer) {
        return cluster.isExpected(peer);
    }

    @Override
    public long process(String peer) {
        return cluster.process(peer);
    }

    @Override
    public long stream(String peer) {
        return cluster.stream(peer);
    }

    @Override
    public long silence(String peer) {
        return cluster.ports().link().silence(peer);
    }

    @Override
    public boolean isLive(String name) {
        return name.equals(self()) || cluster.isLive(name);
    }

    @Override
    public List<String> live() {
        List<String> all = new ArrayList<>(cluster.liveNodes());
        all.add(self());
        Collections.sort(all);
        return all;
    }

    @Override
    public boolean knows(long revision) {
        return cluster.knows(revision);
    }

    @Override
    public boolean send(String to, Frame frame) {
        return cluster.ports().link().send(to, frame) == Link.Sent.QUEUED;
    }

    /** Whether a client's session is on that shard from now on, if it comes to be. */
    boolean claim(String clientId, Shard shard) {
        return node.claim(clientId, shard.index()) == shard.index();
    }

    /** Does something where the session of a client is on this node; false if it is nowhere. */
    boolean atHome(String clientId, There action) {
        Shard home = home(clientId);
        if (home == null) {
            return false;
        }
        execute(home, action);
        return true;
    }

    @Override
    public void received(String from, Frame frame) {
        switch (frame) {
            case Frame.Take take -> take(from, take);
            case Frame.Reminder(var take) -> take(from, take);
            case Frame.Unclaimed question -> unclaimed(from, question);
            case Frame.Session session ->
                    execute(asker(session.id()), there -> there.takings().received(from, session));
            case Frame.Handover handover ->
                    execute(
                            node.shard(
                                    Math.floorMod(handover.clientId().hashCode(), node.shards())),
                            there -> there.handovers().receive(from, handover));
            case Frame.Moved moved -> {
                // The identifier may be the sender's own; only one shard knows it.
                for (int i = 0; i < node.shards(); i++) {
                    execute(node.shard(i), there -> there.departures().answered(from, moved));
                }
            }
            default -> throw new IllegalArgumentException("not about a session: " + frame);
        }
    }

    private void take(String from, Frame.Take take) {
        if (questions.isNew(new Request(from, take.id()), this)
                && !atHome(take.clientId(), there -> there.take(from, take))) {
            seek(from, take, 0);
        }
    }

    private void unclaimed(String from, Frame.Unclaimed question) {
        Frame unwanted = new Frame.Moved(question.id(), Frame.Verdict.NOT_OWNER, 0);
        There answer =
                there -> {
                    if (!there.isAwaited(question.clientId())) {
                        send(from, unwanted);
                    }
                };
        if (!atHome(question.clientId(), answer)) {
            send(from, unwanted);
        }
    }

    /** Among sessions that leave: no shard answers to their names any more. */
    private void seek(String from, Frame.Take take, int shard) {

        execute(
                node.shard(shard),
                there -> {
                    if (shard + 1 == node.shards()
                            || there.departures().isOffered(take.clientId())) {
                        there.take(from, take);
                    } else {
                        seek(from, take, shard + 1);
                    }
                });
    }

    @Override
    public void dead(String peer) {
        for (int i = 0; i < node.shards(); i++) {
            execute(node.shard(i), there -> there.dead(peer));
        }
        testaments.review();
    }

    @Override
    public void changed(String clientId) {
        atHome(clientId, there -> there.review(clientId));
        testaments.review(clientId);
    }

    @Override
    public void replaced(boolean wiped) {
        for (int i = 0; i < node.shards(); i++) {
            execute(node.shard(i), there -> there.reviewAll(wiped));
        }
        testaments.review();
    }

    private @Nullable Shard home(String clientId) {
        Integer index = node.home(clientId);
        return index == null ? null : node.shard(index);
    }

    private Shard asker(long request) {
        return node.shard((int) (request & (1 << SHARD_BITS) - 1) % node.shards());
    }

    /** Something to do on another shard. */
    interface There {
        void act(Relocations relocations);
    }

    private static void execute(Shard shard, There action) {
        shard.execute(
                () -> {
                    Relocations relocations = shard.relocations();
                    if (relocations != null) {
                        action.act(relocations);
                    }
                });
    }
}
