package io.rotamq.runner.database;

import static io.rotamq.tools.client.OptionValues.require;

import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.worker.store.StoreException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** Lets the database judge the statement without running it. */
final class StatementCheck {
    private StatementCheck() {}

    /**
     * Throws IllegalArgumentException if the statement is wrong, and {@link StoreException} if the
     * database cannot run it now.
     */
    static void run(JdbcStore store, JobStatement statement, boolean postgres) {
        try {
            store.transact(transaction -> describe(transaction.connection(), statement, postgres));
        } catch (StoreException e) {
            Failure failure = Failure.of(e);
            // Without a job, a bad value can only be one of the statement's own.
            require(
                    failure.kind() != Failure.Kind.BAD_STATEMENT
                            && failure.kind() != Failure.Kind.BAD_JOB,
                    refusal(failure));
            throw e;
        }
        if (postgres) {
            store.transact(transaction -> checkWritable(transaction.connection()));
            checkPlan(store, statement);
        }
    }

    private static String refusal(Failure failure) {
        // Positions and numbers count in the text with placeholders, which the user has not seen.
        return "the database refuses the statement: "
                + failure.message().replaceFirst("; Position: \\d+", "")
                + (failure.state().matches("42P18|42725")
                        ? ". Give the parameter a type, as in :payload::jsonb or :key::text"
                        : "");
    }

    private static void describe(Connection connection, JobStatement statement, boolean postgres)
            throws SQLException {
        try (PreparedStatement prepared = connection.prepareStatement(statement.sql())) {
            require(
                    prepared.getParameterMetaData().getParameterCount()
                            == statement.parameters().size(),
                    "the statement's parameters must begin with a colon, as :payload does");
            require(
                    postgres || !hasResult(prepared),
                    "with SQLite, the statement must return no rows");
        }
    }

    /** SQLite's driver throws where it should count no columns. */
    private static boolean hasResult(PreparedStatement prepared) {
        try {
            return prepared.getMetaData().getColumnCount() > 0;
        } catch (SQLException e) {
            return false;
        }
    }

    private static void checkWritable(Connection connection) throws SQLException {
        try (Statement show = connection.createStatement();
                ResultSet row = show.executeQuery("SHOW transaction_read_only")) {
            if (row.next() && row.getString(1).equals("on")) {
                throw new SQLException("the server is read-only", "25006");
            }
        }
    }

    /** PostgreSQL checks grants, and the index of an upsert, only when it makes the plan. */
    private static void checkPlan(JdbcStore store, JobStatement statement) {
        if (statement.command().equals("CALL")) {
            return;
        }
        Object[] nulls = new Object[statement.parameters().size()];
        try {
            store.transact(transaction -> transaction.batch("EXPLAIN " + statement.sql(), nulls));
        } catch (StoreException e) {
            // The nulls themselves may be refused.
            switch (Failure.of(e).kind()) {
                case UNCLEAR, INTERRUPTED, UNAVAILABLE -> throw e;
                case BAD_JOB, FAILED_JOB, NO_PARTITION, CONTENTION, BAD_STATEMENT -> {}
            }
        }
    }
}
