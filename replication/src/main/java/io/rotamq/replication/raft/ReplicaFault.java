package io.rotamq.replication.raft;

import io.rotamq.core.port.StoreException;

/**
 * Why a replica cannot do its job.
 *
 * @param damaged whether it has to be rebuilt, because a restart does not help
 */
public record ReplicaFault(String reason, boolean damaged) {
    /** Says nothing about the files: a replica that has moved away ends like this too. */
    static final ReplicaFault CLOSED =
            new ReplicaFault("Raft closed it, after an error or its removal from the group", false);

    static ReplicaFault of(Throwable failure) {
        return new ReplicaFault(describe(failure), rootCause(failure) instanceof DamageException);
    }

    /** The message of the cause, without the layers that Ratis wraps it in. */
    static String describe(Throwable failure) {
        Throwable cause = rootCause(failure);
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }

    private static Throwable rootCause(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause == null || failure instanceof StoreException ? failure : rootCause(cause);
    }
}
