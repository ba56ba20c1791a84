package io.rotamq.runner.database;

import io.rotamq.runner.handler.Job;
import java.sql.SQLDataException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The user's statement, ready for JDBC. Nothing of a job ever becomes part of its text.
 * Thread-safe.
 */
final class JobStatement {
    private final String text;
    private final String command;
    private final List<Parameter> parameters;
    private volatile String sql;
    private long renewals;

    JobStatement(String text, String command, List<Parameter> parameters) {
        this.text = text;
        this.command = command;
        this.parameters = parameters;
        sql = text;
    }

    /** With a placeholder for each of the parameters. */
    String sql() {
        return sql;
    }

    /** Its first word, in upper case. */
    String command() {
        return command;
    }

    List<Parameter> parameters() {
        return parameters;
    }

    /**
     * Makes every connection prepare it anew. A prepared statement keeps the types that PostgreSQL
     * inferred for its parameters, also when a column's type has been changed since.
     */
    synchronized void renew() {
        sql = text + "\n-- " + ++renewals;
    }

    @Nullable Object[] values(Job job) throws SQLDataException {
        @Nullable Object[] values = new Object[parameters.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = parameters.get(i).of(job);
        }
        return values;
    }
}
