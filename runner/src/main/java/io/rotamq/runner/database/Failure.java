package io.rotamq.runner.database;

import java.io.IOException;
import java.sql.SQLException;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Why a transaction failed.
 *
 * @param message the database's own, on one line
 * @param state the SQLSTATE; empty with SQLite
 */
record Failure(Kind kind, String message, String state) {
    private static final int MAX_LENGTH = 1_000;
    private static final int SQLITE_ERROR = 1;

    /** Whose fault it is, which decides what the runner does. */
    enum Kind {
        /** The job's values can never be stored. */
        BAD_JOB,
        /** The statement failed on this job, and might not at another time. */
        FAILED_JOB,
        /** A deadlock or a serialization failure. */
        CONTENTION,
        /** The database is down or lacks something, which would stop any job. */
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
                postgresKind(state),
                message.replaceFirst("^ERROR: ", "") + " (SQLSTATE " + state + ")",
                state);
    }

    private static Kind postgresKind(String state) {
        return switch (state) {
            // A sequence has run out.
            case "2200H" -> Kind.UNAVAILABLE;
            // Syntax; a parameter without a type, or with several operators that could apply.
            case "42601", "42P18", "42725" -> Kind.BAD_STATEMENT;
            default -> {
                if (isIn(state, "22", "23")) {
                    yield Kind.BAD_JOB;
                }
                if (isIn(state, "40")) {
                    yield Kind.CONTENTION;
                }
                // The connection, the session, the login, the schema and the server's own state.
                yield isIn(
                                state, "08", "0A", "25", "26", "28", "2D", "3D", "3F", "42", "53",
                                "55", "57", "58", "99", "F0", "HV", "XX")
                        ? Kind.UNAVAILABLE
                        : Kind.FAILED_JOB;
            }
        };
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
                        : Kind.UNAVAILABLE;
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

    boolean isLockTimeout() {
        return state.equals("55P03");
    }
}
