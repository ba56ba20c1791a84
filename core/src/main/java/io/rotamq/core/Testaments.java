package io.rotamq.core;

import io.rotamq.core.cluster.ClusterPorts;
import io.rotamq.core.owner.OtherNodes;
import io.rotamq.core.owner.OwnerRecord;
import io.rotamq.core.owner.Owners;
import io.rotamq.core.registry.Registry;
import io.rotamq.core.registry.Responsible;
import io.rotamq.core.session.Session;
import io.rotamq.core.strategy.Publisher;
import io.rotamq.mqtt.Will;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What is left of the sessions of a node that died: their wills are published, once in the whole
 * cluster, and their records go when they expire. For each client one of the nodes that are left
 * sees to that; whoever comes second finds the record changed. Owned by one shard.
 */
final class Testaments {
    private static final long RETRY = 1_000;

    /** How long a node has to be gone before what it left unattended is looked after. */
    private static final long SETTLING = 500;

    private final Shard shard;
    private final Owners owners;
    private final OtherNodes others;
    private final String self;
    private final long incarnation;
    private final Predicate<String> isHere;

    /**
     * @param isHere whether a client has a session at this node, or is getting one
     */
    Testaments(
            Shard shard,
            Owners owners,
            OtherNodes others,
            ClusterPorts ports,
            Predicate<String> isHere) {
        this.shard = shard;
        this.owners = owners;
        this.others = others;
        this.self = ports.node();
        this.incarnation = ports.incarnation();
        this.isHere = isHere;
    }

    /** A node is not there any more; any thread. */
    void dead(String node) {
        shard.execute(() -> shard.timerQueue().schedule(shard.now() + SETTLING, () -> look(node)));
    }

    /** Nodes may have died unheard; any thread. */
    void reconcile() {
        shard.execute(
                () -> {
                    Set<String> gone = new HashSet<>();
                    owners.forEachOwner(
                            node -> {
                                if (!others.isLive(node)) {
                                    gone.add(node);
                                }
                            });
                    gone.forEach(this::dead);
                    // What the process before this one left, if nobody missed it meanwhile.
                    owners.forEach(
                            self,
                            (clientId, known) -> {
                                if (!isHere.test(clientId)) {
                                    attend(clientId, self);
                                }
                            });
                });
    }

    private void look(String node) {
        if (others.isLive(node)) {
            return;
        }
        List<String> clients = new ArrayList<>();
        owners.forEach(node, (clientId, known) -> clients.add(clientId));
        List<String> live = others.live();
        for (String clientId : clients) {
            if (Responsible.of(clientId, live).equals(self)) {
                attend(clientId, node);
            }
        }
    }

    private void attend(String clientId, String node) {
        owners.read(
                clientId,
                new Owners.Read() {
                    @Override
                    public void found(@Nullable OwnerRecord record, long epoch) {
                        shard.execute(() -> attend(clientId, node, record, epoch));
                    }

                    @Override
                    public void failed(String reason) {
                        again(clientId, node);
                    }
                });
    }

    private void again(String clientId, String node) {
        shard.execute(
                () -> {
                    if (node.equals(self) || !others.isLive(node)) {
                        shard.timerQueue()
                                .schedule(shard.now() + RETRY, () -> attend(clientId, node));
                    }
                });
    }

    private void attend(String clientId, String node, @Nullable OwnerRecord record, long epoch) {
        if (record == null || !record.node().equals(node) || !isLeft(clientId, record)) {
            return;
        }
        Will will = record.will();
        long delay = will == null ? 0 : Math.min(will.delay(), record.expiry()) * 1_000;
        if (will == null) {
            expire(clientId, record, epoch);
        } else if (delay == 0) {
            claim(clientId, node, record, epoch);
        } else {
            shard.timerQueue()
                    .schedule(shard.now() + delay, () -> claim(clientId, node, record, epoch));
        }
    }

    /** Whether the process that wrote the record is gone, and with it the session. */
    private boolean isLeft(String clientId, OwnerRecord record) {
        return record.node().equals(self)
                ? record.incarnation() != incarnation && !isHere.test(clientId)
                : !others.isLive(record.node());
    }

    /** A client that came back elsewhere has changed the record, and so has whoever was faster. */
    private void claim(String clientId, String node, OwnerRecord record, long epoch) {
        OwnerRecord without =
                record.expiry() == 0
                        ? null
                        : new OwnerRecord(
                                record.node(),
                                record.incarnation(),
                                record.expiry(),
                                null,
                                record.from());
        owners.change(
                clientId,
                without,
                epoch,
                new Changed(
                        made -> {
                            Will will = record.will();
                            if (will != null) {
                                shard.publishWill(will, new Publisher(clientId));
                            }
                            if (without != null) {
                                expire(clientId, without, made);
                            }
                        },
                        () -> again(clientId, node)));
    }

    private void expire(String clientId, OwnerRecord record, long epoch) {
        if (record.expiry() == Session.NEVER) {
            return;
        }
        shard.timerQueue()
                .schedule(
                        shard.now() + record.expiry() * 1_000,
                        () ->
                                owners.change(
                                        clientId,
                                        null,
                                        epoch,
                                        new Changed(
                                                made -> {}, () -> again(clientId, record.node()))));
    }

    private interface Made {
        void made(long epoch);
    }

    /** Answers come on the registry's threads. */
    private final class Changed implements Owners.Changed {
        private final Made made;
        private final Runnable retry;

        Changed(Made made, Runnable retry) {
            this.made = made;
            this.retry = retry;
        }

        @Override
        public void changed(long epoch) {
            shard.execute(() -> made.made(epoch));
        }

        @Override
        public void conflicted(Registry.@Nullable Entry present) {
            // Somebody else sees to it, or the client is back.
        }

        @Override
        public void failed(String reason) {
            retry.run();
        }
    }
}
