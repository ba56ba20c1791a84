package io.rotamq.runner.database;

import static io.rotamq.tools.client.OptionValues.require;

import io.rotamq.runner.handler.Job;
import io.rotamq.runner.handler.JobDatabase;
import io.rotamq.runner.handler.JobGroup;
import io.rotamq.runner.handler.Outcome;
import io.rotamq.runner.output.Output;
import io.rotamq.worker.jdbc.JdbcOptions;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.store.StoreException;
import io.rotamq.worker.store.StoreIdentity;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs the statement for each job, a batch in a transaction, and judges failures. Thread-safe. */
final class DatabaseOutput implements Output, BatchWriter.Database {
    private final DatabaseAddress address;
    private final JobStatement statement;
    private final @Nullable String checkpointName;
    private final List<String> replaced;
    private final Consumer<String> log;
    private final JdbcStore store;
    private final RepeatLog repeats;
    private final LostCommits lostCommits;
    private final BatchPlanner planner = new BatchPlanner();
    private final Verdicts verdicts = new Verdicts();
    private final String tablePrefix;
    private final StoreLog storeLog;
    private final boolean needsDetails;

    /** How the broker knows these checkpoints. Empty until the database has been reached. */
    private volatile String qualifiedName = "";

    private volatile @Nullable JobDatabase database;
    private volatile @Nullable Writer writer;

    /**
     * @param checkpointName null to keep no checkpoints, and so apply a job at least once
     * @param replaced the ids of the databases whose place in the group it may take
     */
    DatabaseOutput(
            DatabaseAddress address,
            JobStatement statement,
            JdbcOptions options,
            @Nullable String checkpointName,
            List<String> replaced,
            Consumer<String> log) {
        this.address = address;
        this.statement = statement;
        this.checkpointName = checkpointName;
        this.replaced = List.copyOf(replaced);
        this.log = log;
        store = JdbcStore.of(address.url(), address::connect, options);
        needsDetails =
                statement.parameters().contains(Parameter.TIME)
                        || statement.parameters().contains(Parameter.PUBLISHER);
        storeLog = StoreLog.to(log);
        repeats = new RepeatLog(log);
        lostCommits = new LostCommits(store, log);
        tablePrefix = options.tablePrefix();
    }

    @Override
    public @Nullable String probe() throws InterruptedException {
        return interruptibly(() -> {
            String problem = problem();
            return problem != null || checkpointName == null || !qualifiedName.isEmpty()
                    ? problem
                    : createTables();
        });
    }

    @Override
    public @Nullable String problem() {
        try {
            StatementCheck.run(store, statement, address.isPostgres());
            return null;
        } catch (StoreException e) {
            return cause(Failure.of(e));
        }
    }

    @Override
    public @Nullable String checkpointName() {
        return checkpointName == null ? null : qualifiedName;
    }

    @Override
    public @Nullable JobDatabase database() {
        return database;
    }

    /** Only at the start: tables that vanish later must not come back empty unnoticed. */
    private @Nullable String createTables() {
        try {
            store.createSchema();
            StoreIdentity identity = store.identity(address.url());
            database = new JobDatabase(identity, replaced);
            qualifiedName = "%s:%s@%s".formatted(tablePrefix, checkpointName, identity.id());
            return null;
        } catch (StoreException e) {
            return "cannot create the tables for checkpoints: " + cause(Failure.of(e));
        }
    }

    private String cause(Failure failure) {
        return address.url().replaceFirst("^jdbc:", "") + ": " + failure.message();
    }

    @Override
    public void joined(JobGroup group) {
        verdicts.joined(group);
        if (!group.durable()) {
            List<Parameter> unknown =
                    List.of(Parameter.ID, Parameter.KEY, Parameter.TIME, Parameter.PUBLISHER);
            statement.parameters().stream()
                    .filter(unknown::contains)
                    .distinct()
                    .forEach(each ->
                            log.accept(each.label() + " is NULL: the group is not durable"));
        }
        if (checkpointName == null) {
            writer = this::applyWithoutCheckpoint;
            return;
        }
        require(
                group.ordersKeys() || group.ordersPartitions(),
                (group.durable()
                                ? "the group's type is " + group.type()
                                : "this is no durable group of RotaMQ")
                        + ", so a repeated job cannot be told from a new one. Use a durable group"
                        + " of type failover or key_shared, or give --at-least-once");
        writer =
                new GatedWriter(
                        store,
                        new Checkpoints(group, checkpointName),
                        lostCommits,
                        repeats,
                        new FormerStreams(store, group.name(), checkpointName, log));
    }

    private List<Outcome> applyWithoutCheckpoint(List<Job> batch, Trial trial) {
        store.transact(transaction -> trial.run(transaction, batch));
        return batch.stream()
                .map(trial.failures::get)
                .map(failure ->
                        failure == null ? Outcome.DONE : new Outcome.Dead(failure.message()))
                .toList();
    }

    @Override
    public Outcome write(List<Job> batch) throws InterruptedException {
        Writer current = Objects.requireNonNull(writer, "a job came before its group");
        if (needsDetails && batch.stream().anyMatch(DatabaseOutput::lacksDetails)) {
            return new Outcome.Unavailable(
                    "the statement has :time or :publisher, which this broker's release does not"
                            + " give; upgrade all of its nodes");
        }
        try {
            return Objects.requireNonNull(interruptibly(() -> write(current, batch)));
        } catch (InterruptedException e) {
            planner.shrink(); // it may have run into --timeout
            throw e;
        }
    }

    private static boolean lacksDetails(Job job) {
        return job.streamId() >= 0 && !job.metadata().containsKey("time");
    }

    private Outcome write(Writer current, List<Job> batch) {
        try {
            return new BatchWriter(this, current, verdicts, planner).write(batch);
        } catch (IllegalArgumentException e) {
            return new Outcome.Misconfigured(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public Trial trial(boolean careful) {
        return new Trial(statement, address.isPostgres(), careful ? planner::isLikelyToFail : null);
    }

    @Override
    public Outcome unavailable(Failure failure) {
        if (!failure.isLockTimeout()) {
            return new Outcome.Unavailable(cause(failure));
        }
        try {
            if (checkpointName != null) {
                store.endExpiredLeases();
            }
        } catch (StoreException e) {
            return new Outcome.Unavailable(cause(Failure.of(e)));
        }
        return new Outcome.Unavailable(
                "another transaction, perhaps a frozen runner's, holds a lock in "
                        + cause(failure));
    }

    /** Only on a virtual thread does an interrupt end the wait for a socket, by closing it. */
    private static <R> @Nullable R interruptibly(Callable<@Nullable R> work)
            throws InterruptedException {
        FutureTask<@Nullable R> task = new FutureTask<>(work);
        Thread thread = Thread.ofVirtual().name("database").start(task);
        try {
            return task.get();
        } catch (InterruptedException e) {
            thread.interrupt();
            throw e;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException known
                    ? known
                    : new IllegalStateException(e.getCause());
        }
    }

    @Override
    public void close() {
        repeats.flush();
        store.close();
        storeLog.close();
    }
}
