package io.rotamq.worker;

/** The dispatcher's limits and policies, as {@link WorkerBuilder} describes them. */
record DispatchSettings(
        int commitThreads,
        int batchSize,
        int attempts,
        FailurePolicy onHandlerFailure,
        FailurePolicy onUndecodable) {}
