package io.rotamq.worker;

/** What a {@link Worker} counts. */
public enum WorkerCounter {
    /** Connections that were lost and made again. */
    RECONNECTS,
    /** Transactions of the gate, also those that failed. */
    TRANSACTIONS,
    /** The time spent in them. */
    TRANSACTION_NANOS,
    /** Attempts at which a handler threw or outlasted its lease. */
    HANDLER_FAILURES,
    /** Failed calls of the checkpoint store. */
    STORE_FAILURES,
    /** Effects that ran for more than two seconds. */
    SLOW_EFFECTS,
    /** Jobs that were settled as done. */
    DONE,
    /** Jobs that were returned to the broker for another attempt. */
    RETRY,
    /** Jobs that were sent to the group's dead-letter topic. */
    DEAD,
    /** Extensions of a job's deadline. */
    EXTEND
}
