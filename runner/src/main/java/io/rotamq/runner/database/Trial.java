package io.rotamq.runner.database;

import io.rotamq.runner.handler.Job;
import io.rotamq.worker.jdbc.JdbcTransaction;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the statement for the jobs of one transaction. A careful trial sets savepoints and halves
 * what fails, so it finds every job that fails and shows which succeed. Used by one thread.
 *
 * <p>Halving whole transactions instead would cost a commit for each half.
 */
final class Trial {
    /** A batch that takes so long is cancelled, and tried again in smaller ones. */
    private static final int BATCH_SECONDS = 5;

    /** Less than the wait for the server's answer, so that the server gives a job up first. */
    private static final int JOB_SECONDS = 60;

    private static final long MAX_SEARCH_NANOS = BATCH_SECONDS * 1_000_000_000L;

    final IdentityHashMap<Job, Failure> failures = new IdentityHashMap<>();
    final List<Job> succeeded = new ArrayList<>();

    private final JobStatement statement;
    private final boolean postgres;
    private final @Nullable Predicate<Job> likelyToFail;
    private boolean started;
    private boolean renewed;
    private long startedAt;
    private long nanos;
    private int seconds;

    /** Some job has failed that may succeed later, so the transaction must not commit. */
    static final class Incomplete extends RuntimeException {
        Incomplete() {
            super(null, null, false, false);
        }
    }

    /**
     * @param likelyToFail null unless it is careful; such jobs run alone, which spares the halving
     */
    Trial(JobStatement statement, boolean postgres, @Nullable Predicate<Job> likelyToFail) {
        this.statement = statement;
        this.postgres = postgres;
        this.likelyToFail = likelyToFail;
    }

    boolean isCareful() {
        return likelyToFail != null;
    }

    /** Whether a failure of the transaction can be a job's. */
    boolean hasStarted() {
        return started;
    }

    /** How long the statements took. */
    long nanos() {
        return nanos;
    }

    /**
     * Leaves out the jobs that are in {@link #failures} already, and adds those that fail.
     *
     * @throws Incomplete unless the database has refused all of those for good
     */
    void run(JdbcTransaction transaction, List<Job> due) throws SQLException {
        List<Job> jobs =
                failures.isEmpty()
                        ? due
                        : due.stream().filter(job -> !failures.containsKey(job)).toList();
        if (jobs.isEmpty()) {
            return;
        }
        started = true;
        startedAt = System.nanoTime();
        seconds = jobs.size() == 1 ? JOB_SECONDS : BATCH_SECONDS;
        Connection connection = transaction.connection();
        if (likelyToFail == null) {
            execute(connection, jobs);
        } else {
            runCarefully(connection, jobs, likelyToFail);
        }
        nanos = System.nanoTime() - startedAt;
        if (failures.values().stream().anyMatch(each -> each.kind() != Failure.Kind.BAD_JOB)) {
            throw new Incomplete();
        }
    }

    private void runCarefully(Connection connection, List<Job> due, Predicate<Job> alone)
            throws SQLException {
        command(connection, "SAVEPOINT rotamq_jobs");
        List<Job> jobs = postgres ? withoutMalformed(connection, due, alone) : due;
        int from = 0;
        for (int i = 0; i < jobs.size(); i++) {
            if (alone.test(jobs.get(i))) {
                search(connection, jobs.subList(from, i));
                search(connection, jobs.subList(i, i + 1));
                from = i + 1;
            }
        }
        search(connection, jobs.subList(from, jobs.size()));
    }

    /**
     * A value that cannot be parsed fails whatever has run before it. So the likely jobs are first
     * tried out of turn, each in one round trip, and rolled back.
     */
    private List<Job> withoutMalformed(Connection connection, List<Job> jobs, Predicate<Job> likely)
            throws SQLException {
        List<Job> suspects = jobs.stream().filter(likely).toList();
        if (suspects.isEmpty()) {
            return jobs;
        }
        renewed = true;
        statement.renew();
        String sql = "ROLLBACK TO rotamq_jobs;\n" + statement.sql();
        try (PreparedStatement prepared = connection.prepareStatement(sql)) {
            prepared.setQueryTimeout(seconds);
            for (Job job : suspects) {
                checkTime();
                Failure failure = attemptAlone(prepared, job);
                if (failure == null || !failure.isMalformedValue()) {
                    break; // the rest are tried in their turn
                }
                failures.put(job, failure.explained(job));
            }
        }
        command(connection, "ROLLBACK TO rotamq_jobs");
        return jobs.stream().filter(job -> !failures.containsKey(job)).toList();
    }

    private @Nullable Failure attemptAlone(PreparedStatement prepared, Job job)
            throws SQLException {
        try {
            bind(prepared, job);
            prepared.execute();
            return null;
        } catch (SQLException e) {
            Failure failure = Failure.of(e);
            if (!failure.isSearchable()) {
                throw e;
            }
            return failure;
        }
    }

    private void checkTime() throws SQLException {
        if (seconds == BATCH_SECONDS && System.nanoTime() - startedAt > MAX_SEARCH_NANOS) {
            throw new SQLException("the batch takes too long", Failure.CANCELLED);
        }
    }

    private void search(Connection connection, List<Job> jobs) throws SQLException {
        if (jobs.isEmpty()) {
            return;
        }
        checkTime();
        Failure failure = attempt(connection, jobs);
        if (failure == null) {
            succeeded.addAll(jobs);
            command(connection, "RELEASE rotamq_jobs; SAVEPOINT rotamq_jobs");
        } else if (!renewed) {
            // A job is blamed only for a failure of a statement that has just been prepared.
            renewed = true;
            statement.renew();
            search(connection, jobs);
        } else if (jobs.size() == 1) {
            failures.put(jobs.getFirst(), failure.explained(jobs.getFirst()));
        } else {
            search(connection, jobs.subList(0, jobs.size() / 2));
            search(connection, jobs.subList(jobs.size() / 2, jobs.size()));
        }
    }

    /** Null for success. Throws what the transaction cannot go on after. */
    private @Nullable Failure attempt(Connection connection, List<Job> jobs) throws SQLException {
        try {
            execute(connection, jobs);
            return null;
        } catch (SQLException e) {
            Failure failure = Failure.of(e);
            if (!failure.isSearchable()) {
                throw e;
            }
            try {
                command(connection, "ROLLBACK TO rotamq_jobs");
            } catch (SQLException ended) {
                e.addSuppressed(ended);
                throw e;
            }
            return failure;
        }
    }

    private void execute(Connection connection, List<Job> jobs) throws SQLException {
        try (PreparedStatement prepared = connection.prepareStatement(statement.sql())) {
            if (postgres) {
                prepared.setQueryTimeout(seconds);
            }
            for (Job job : jobs) {
                bind(prepared, job);
                prepared.addBatch();
            }
            prepared.executeBatch();
        }
    }

    private void bind(PreparedStatement prepared, Job job) throws SQLException {
        @Nullable Object[] values = statement.values(job);
        for (int i = 0; i < values.length; i++) {
            prepared.setObject(i + 1, values[i]);
        }
    }

    private static void command(Connection connection, String sql) throws SQLException {
        try (Statement plain = connection.createStatement()) {
            plain.executeUpdate(sql);
        }
    }
}
