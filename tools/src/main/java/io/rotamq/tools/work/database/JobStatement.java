package io.rotamq.tools.work.database;

import io.rotamq.tools.work.handler.Job;
import java.sql.SQLDataException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The user's statement, ready for JDBC. Nothing of a job ever becomes part of its text.
 *
 * @param sql with a placeholder for each of the parameters
 * @param command its first word, in upper case
 */
record JobStatement(String sql, String command, List<Parameter> parameters) {
    @Nullable Object[] values(Job job) throws SQLDataException {
        @Nullable Object[] values = new Object[parameters.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = parameters.get(i).of(job);
        }
        return values;
    }
}
