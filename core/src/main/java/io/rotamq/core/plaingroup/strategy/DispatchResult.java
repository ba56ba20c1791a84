package io.rotamq.core.plaingroup.strategy;

import java.util.List;

/** A strategy's decision about one message, with the reasons that explain it. */
public sealed interface DispatchResult {
    /** The workers that could not take the message, in the order in which they were tried. */
    List<Skipped> skipped();

    record Skipped(Candidate worker, SkipReason reason) {}

    record Chosen(Candidate worker, List<Skipped> skipped) implements DispatchResult {}

    /**
     * The message waits for a worker that is connected but full, to preserve affinity and order.
     */
    record AwaitsOwner(Candidate owner, List<Skipped> skipped) implements DispatchResult {}

    /** No worker accepts the message's routing key, so it is dropped. */
    record KeyFiltered() implements DispatchResult {
        @Override
        public List<Skipped> skipped() {
            return List.of();
        }
    }

    /** No worker can take the message now. */
    record NoWorker(List<Skipped> skipped) implements DispatchResult {}
}
