package io.rotamq.core.cluster.simulation;

import java.util.List;

/**
 * Checks one feature with clients of its own. The {@code settle} that its methods take lets
 * everything happen that can without time passing.
 */
interface Checker {
    List<Device> devices();

    /** Its clients may do something at random. */
    default void step() {}

    /** Its clients do what they must before the cluster can be quiescent. */
    default void settle() {}

    /** Called at quiescence. */
    void check(Runnable settle);

    /** Removes what its clients have left in the cluster. */
    void clear(Runnable settle);
}
