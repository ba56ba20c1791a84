package io.rotamq.runner.database;

import io.rotamq.runner.handler.Job;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/**
 * Why a transaction failed.
 *
 * @param message the database's own, on one line
 * @param state the SQLSTATE; empty with SQLite
 */
record Failure(Kind kind, String message, String state) {
    static final String CANCELLED = "57014";

    private static final byte[] BYTE_ORDER_MARK = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};
    private static final int MAX_LENGTH = 1_000;
    private static final int SQLITE_ERROR = 1;

    /** What the error says about whose fault it is. Where it does not say, other jobs show it. */
    enum Kind {
        /** The job's values can never be stored. */
        BAD_JOB,
        /** The statement failed on this job, and might not at another time. */
        FAILED_JOB,
        /** The table has no partition for the row, which may be the fault of either. */
        NO_PARTITION,
        /** Any other error that the job and the database can both cause. */
        UNCLEAR,
        /** A deadlock or a serialization failure. */
        CONTENTION,
        /** A time-out or a lost connection, which a job can cause too. */
        INTERRUPTED,
        /** The database is full or read-only, or has given no error code. */
        UNAVAILABLE,
        /** The statement is wrong, whatever the database holds. */
        BAD_STATEMENT
    }

    static Failure of(Exception failure) {
        SQLException error = null;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SQLException found) {
                error = found;
                break;
            }
        }
        if (error == null) {
            return new Failure(Kind.UNAVAILABLE, oneLine(failure.getMessage()), "");
        }
        // A batch's own message quotes the statement with its values.
        error = Objects.requireNonNullElse(error.getNextException(), error);
        String message = oneLine(error.getMessage());
        String state = error.getSQLState();
        if (state == null || state.isEmpty()) {
            return new Failure(sqliteKind(error.getErrorCode(), message), message, "");
        }
        if (error.getCause() instanceof IOException network) {
            message += " (" + oneLine(network.toString()) + ")";
        }
        return new Failure(
                postgresKind(
                        state, error instanceof PSQLException e ? e.getServerErrorMessage() : null),
                message.replaceFirst("^ERROR: ", "") + " (SQLSTATE " + state + ")",
                state);
    }

    private static Kind postgresKind(String state, @Nullable ServerErrorMessage details) {
        return switch (state) {
            // A sequence has run out.
            case "2200H" -> Kind.UNCLEAR;
            // The routine's name does not depend on the server's language, as the message does.
            case "23514" ->
                    details != null && "ExecFindPartition".equals(details.getRoutine())
                            ? Kind.NO_PARTITION
                            : Kind.BAD_JOB;
            // A syntax error with no place in any statement is in a value, such as a tsquery.
            case "42601" ->
                    details != null
                                    && details.getPosition() == 0
                                    && details.getInternalQuery() == null
                            ? Kind.BAD_JOB
                            : Kind.BAD_STATEMENT;
            // A parameter without a type, or with several operators that could apply.
            case "42P18", "42725" -> Kind.BAD_STATEMENT;
            case "25006", "53100" -> Kind.UNAVAILABLE;
            case CANCELLED, "55P03", "25P03" -> Kind.INTERRUPTED;
            default -> kindOfClass(state);
        };
    }

    private static Kind kindOfClass(String state) {
        // Cardinality, data, constraints, a row changed twice, a view's check, limits of size.
        if (isIn(state, "21", "22", "23", "27", "44", "54")) {
            return Kind.BAD_JOB;
        }
        if (isIn(state, "40")) {
            return Kind.CONTENTION;
        }
        if (isIn(state, "08", "57P")) {
            return Kind.INTERRUPTED;
        }
        // The session, the login, the schema and the server's own state.
        return isIn(
                        state, "0A", "25", "26", "28", "2D", "3D", "3F", "42", "53", "55", "57",
                        "58", "99", "F0", "HV", "XX")
                ? Kind.UNCLEAR
                : Kind.FAILED_JOB;
    }

    private static boolean isIn(String state, String... classes) {
        return Stream.of(classes).anyMatch(state::startsWith);
    }

    /** SQLite has one code for wrong statements, missing tables and failing functions. */
    private static Kind sqliteKind(int code, String message) {
        return switch (code) {
            case 18, 19, 20 -> Kind.BAD_JOB; // TOOBIG, CONSTRAINT, MISMATCH
            case SQLITE_ERROR -> {
                if (message.matches(".*\\((malformed JSON|JSON .*|integer overflow)\\)")) {
                    yield Kind.BAD_JOB;
                }
                yield message.matches(".*(syntax error|unrecognized token|incomplete input).*")
                        ? Kind.BAD_STATEMENT
                        : Kind.UNCLEAR;
            }
            default -> Kind.UNAVAILABLE;
        };
    }

    private static String oneLine(@Nullable String message) {
        String text = String.valueOf(message);
        if (text.codePointCount(0, text.length()) > MAX_LENGTH) {
            text = text.substring(0, text.offsetByCodePoints(0, MAX_LENGTH));
        }
        return text.replaceAll("\\s*\\n\\s*", "; ").replaceAll("\\p{Cc}", " ");
    }

    /** Whether the transaction can go back to a savepoint and try other jobs, at little cost. */
    boolean isSearchable() {
        return kind != Kind.CONTENTION && kind != Kind.INTERRUPTED && kind != Kind.UNAVAILABLE;
    }

    Failure asBadJob() {
        return new Failure(Kind.BAD_JOB, message, state);
    }

    /** Adds the causes that the database's own message shows as an unprintable character. */
    Failure explained(Job job) {
        byte[] payload = job.payload();
        int mark = BYTE_ORDER_MARK.length;
        String cause;
        if (kind != Kind.BAD_JOB || !(state.isEmpty() || isIn(state, "22"))) {
            return this;
        } else if (payload.length >= mark
                && Arrays.equals(payload, 0, mark, BYTE_ORDER_MARK, 0, mark)) {
            cause = "the payload begins with a byte order mark";
        } else if (payload.length > 0 && payload[payload.length - 1] == 0) {
            cause = "the payload ends with a NUL byte";
        } else {
            return this;
        }
        String remedy =
                state.isEmpty()
                        ? "trim(printf('%s', :payload), char(65279))"
                        : "convert_from(btrim(:bytes, '\\x00efbbbf'), 'UTF8')";
        return new Failure(
                kind, "%s; %s, which %s removes".formatted(message, cause, remedy), state);
    }

    boolean isLockTimeout() {
        return state.equals("55P03");
    }
}
