package io.rotamq.core.stream.model;

/** A request about streams was refused. Stackless; the message is for the operator or client. */
public final class StreamException extends Exception {
    private static final long serialVersionUID = 1L;

    /** What the caller can do about it. */
    public enum Kind {
        /** The request is wrong in itself. */
        INVALID,
        NOT_FOUND,
        /** It contradicts what is declared already. */
        CONFLICT,
        /** Storage cannot serve it now. */
        UNAVAILABLE
    }

    private final Kind kind;

    public StreamException(Kind kind, String message) {
        super(message, null, false, false);
        this.kind = kind;
    }

    public static StreamException invalid(String message) {
        return new StreamException(Kind.INVALID, message);
    }

    public static StreamException notFound(String message) {
        return new StreamException(Kind.NOT_FOUND, message);
    }

    public static StreamException conflict(String message) {
        return new StreamException(Kind.CONFLICT, message);
    }

    public static StreamException unavailable(String message) {
        return new StreamException(Kind.UNAVAILABLE, message);
    }

    public static StreamException leaderChanged(int partition) {
        return unavailable("the leader of partition " + partition + " has changed; try again");
    }

    public Kind kind() {
        return kind;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
