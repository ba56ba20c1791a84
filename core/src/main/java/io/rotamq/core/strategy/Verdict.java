package io.rotamq.core.strategy;

import java.util.List;

/** A strategy's decision about one message, with the reasons that explain it. */
public sealed interface Verdict {
    /** The members that could not take the message, in the order in which they were tried. */
    List<Passed> passedOver();

    record Passed(Candidate member, PassOver reason) {}

    record Chosen(Candidate member, List<Passed> passedOver) implements Verdict {}

    /**
     * The message waits for a member that is connected but full, to preserve affinity and order.
     */
    record Awaits(Candidate owner, List<Passed> passedOver) implements Verdict {}

    /** No member accepts the message's routing key, so it is dropped. */
    record KeyFiltered() implements Verdict {
        @Override
        public List<Passed> passedOver() {
            return List.of();
        }
    }

    /** No member can take the message now. */
    record Nobody(List<Passed> passedOver) implements Verdict {}
}
