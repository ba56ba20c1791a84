package io.rotamq.core.plaingroup.choice;

import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The choices that the workers of one group carry. Changed under the group's monitor. */
public final class CarriedChoices {
    /** Null while no worker has carried one. */
    private @Nullable TreeMap<ClientChoice, Integer> carriers;

    private volatile @Nullable ClientChoice latest;

    /** The one that holds; any thread. */
    public @Nullable ClientChoice latest() {
        return latest;
    }

    public void add(JoinTerms worker) {
        count(worker, 1);
    }

    public void remove(JoinTerms worker) {
        count(worker, -1);
    }

    private void count(JoinTerms worker, int change) {
        ClientChoice choice = worker.choice();
        if (choice == null || worker.tentative()) {
            return;
        }
        if (carriers == null) {
            carriers = new TreeMap<>(ClientChoice.BY_AGE);
        }
        carriers.merge(choice, change, (a, b) -> a + b == 0 ? null : a + b);
        latest = carriers.isEmpty() ? null : carriers.lastKey();
    }
}
