package io.rotamq.server.backup;

import io.rotamq.api.Answers;
import io.rotamq.api.ApiModule;
import io.rotamq.api.Nodes;
import io.rotamq.api.Route;
import io.rotamq.core.port.StoreException;
import io.rotamq.core.stream.catalog.CatalogVersion;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.replication.Replication;
import io.rotamq.replication.placement.GroupRecord;
import io.rotamq.server.backup.Protocol.Attempt;
import io.rotamq.server.backup.Protocol.Copied;
import io.rotamq.server.backup.Protocol.Read;
import io.rotamq.server.backup.Protocol.Report;
import io.rotamq.server.monitoring.status.Durability;
import io.rotamq.storage.RocksDbStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes backups of the whole cluster on this node, and takes part in those of the others. All nodes
 * pause their stores and report how far each has come; see {@link Cut}. Each store is then copied
 * as of that position, here if there is a replica and otherwise on a node that has one.
 * Thread-safe.
 */
public final class ClusterBackup implements ApiModule {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterBackup.class);

    /** Outlasts an election, and the lease of a node that has died. */
    private static final Duration LEADER_WAIT = Duration.ofSeconds(10);

    private static final int MAX_FAILURES = 10;

    private final String self;
    private final Supplier<Optional<Replication>> replication;
    private final Participant own;
    private final Participants participants;

    /**
     * Registers the queries that the nodes ask each other.
     *
     * @param unreplicated the node's own store; null if it is replicated
     * @param staging a directory beside the stores, which is emptied now
     */
    public ClusterBackup(
            Nodes nodes,
            @Nullable RocksDbStore unreplicated,
            Supplier<Optional<Replication>> replication,
            Path staging) {
        this.self = nodes.local();
        this.replication = replication;
        this.own =
                new Participant(
                        () -> LocalStore.of(self, unreplicated, replication.get().orElse(null)),
                        staging);
        this.participants = new Participants(nodes, own);
    }

    /**
     * Blocks until the backup is complete. If some store still has no leader after a while, the
     * backup holds what there is, and has warnings.
     *
     * @param catalog reads this node's copy of the streams' definitions
     * @throws StoreException with the cause; the directory is then left as it was, or empty
     */
    public Durability.BackedUp take(Path target, Supplier<CatalogVersion> catalog) {
        try {
            return takeWithRetries(target, catalog);
        } catch (IOException e) {
            throw new StoreException("cannot back up to " + target + ": " + e.getMessage(), e);
        }
    }

    private Durability.BackedUp takeWithRetries(Path target, Supplier<CatalogVersion> catalog)
            throws IOException {
        long patientUntil = System.nanoTime() + LEADER_WAIT.toNanos();
        for (int failures = 0; ; backOff(failures)) {
            CatalogVersion before = catalog.get();
            Run run = new Run(new BackupDirectory(target), failures);
            try {
                if (run.copy(patientUntil - System.nanoTime() > 0)) {
                    run.requireInOneSlot(catalog.get().releasedSince(before));
                    return run.collect();
                }
            } catch (StoreException e) {
                if (++failures == MAX_FAILURES || run.collecting) {
                    throw new IOException(e.getMessage(), e);
                }
                LOG.info("Beginning the backup again: {}", FileErrors.describe(e));
            } finally {
                run.end();
            }
        }
    }

    /** For a random time, since all nodes may have begun a backup at once. */
    private static void backOff(int failures) {
        long millis = ThreadLocalRandom.current().nextLong(200, 1_500) * (1 + failures);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /** One attempt. */
    private final class Run {
        private final Attempt attempt = new Attempt(ThreadLocalRandom.current().nextLong());
        private final BackupDirectory directory;
        private final String preferred;
        private final CountDownLatch ended = new CountDownLatch(1);
        private Set<String> nodes = Set.of();
        private Cut cut = new Cut(List.of(), Set.of(), List.of());
        private Map<String, Copied> copies = Map.of();
        private long time;
        private boolean collecting;
        private boolean complete;

        Run(BackupDirectory directory, int failures) {
            this.directory = directory;
            // This node's replicas save the transfer, but may be why the attempts fail.
            this.preferred = failures < MAX_FAILURES / 2 ? self : "";
        }

        /** Has the nodes copy their stores; false if a later attempt may do so without warnings. */
        boolean copy(boolean patient) throws IOException {
            Answers<Report> survey = participants.survey(attempt);
            List<String> silent = survey.unreachable();
            Cut likely = Cut.of(survey.byNode(), silent, preferred);
            if (patient && !likely.warnings().isEmpty()) {
                return false;
            }
            nodes = survey.byNode().keySet();
            participants.prepare(nodes, likely);
            time = System.currentTimeMillis();
            cut = Cut.of(participants.pause(nodes, attempt), silent, preferred);
            if (patient && !cut.warnings().isEmpty()) {
                return false;
            }
            copies = participants.copy(nodes, attempt, cut);
            directory
                    .addRecords(replication.get().flatMap(Replication::recordsFile).orElse(null))
                    .forEach(this::requireKnown);
            return true;
        }

        private void requireKnown(GroupRecord group) {
            if (!cut.known().contains(group.name().toString())) {
                throw new StoreException(group.name() + " was created meanwhile");
            }
        }

        /**
         * Without a pause of both slots, a partition may have left one and not reached the other.
         */
        void requireInOneSlot(List<String> moved) {
            if (!cut.warnings().isEmpty() && !moved.isEmpty()) {
                throw new StoreException(
                        "partitions of " + moved + " moved to another slot meanwhile");
            }
        }

        Durability.BackedUp collect() throws IOException {
            collecting = true;
            Thread.ofVirtual().name("rotamq-backup-keep").start(this::keepCopies);
            List<String> stores = new ArrayList<>();
            List<String> warnings = new ArrayList<>(cut.warnings());
            for (Cut.Part part : cut.parts()) {
                if (directory.takes(part.name())) {
                    collect(part);
                    stores.add(part.name());
                } else {
                    warnings.add(
                            "the backup lacks %s, which %s has not learnt of from etcd"
                                    .formatted(part.name(), self));
                }
            }
            directory.finish(self, time, warnings);
            complete = true;
            return new Durability.BackedUp(stores, warnings);
        }

        private void collect(Cut.Part part) throws IOException {
            String store = part.name();
            if (part.source().equals(self)) {
                directory.move(store, own.directory(attempt.id()).resolve(store));
                return;
            }
            Copied copied = Objects.requireNonNull(copies.get(part.source()));
            directory.fetch(
                    store,
                    Objects.requireNonNull(copied.files().get(store)),
                    (file, offset) ->
                            participants.read(
                                    part.source(), new Read(attempt.id(), store, file, offset)));
        }

        /** A large store takes longer to collect than the nodes keep an idle attempt. */
        private void keepCopies() {
            try {
                while (!ended.await(1, TimeUnit.MINUTES)) {
                    participants.keep(nodes, attempt);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        void end() throws IOException {
            ended.countDown();
            participants.end(nodes, attempt);
            if (!complete) {
                directory.discard();
            }
        }
    }

    @Override
    public List<Route> routes() {
        return List.of();
    }

    @Override
    public void close() {
        own.close();
    }
}
