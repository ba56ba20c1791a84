package io.rotamq.core.publish;

import io.rotamq.core.plaingroup.Backpressure;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Set;

/** The publishers of one shard that are under back-pressure. Owned by the shard. */
public final class ThrottledPublishers {
    private final Set<Throttled> publishers = new LinkedHashSet<>();

    /** A publisher whose acknowledgements are withheld, or whose socket is not read. */
    public interface Throttled {
        /** A brake was released; true if the publisher is no longer throttled. */
        boolean backpressureReleased(Backpressure backpressure);
    }

    public void add(Throttled publisher) {
        publishers.add(publisher);
    }

    public void remove(Throttled publisher) {
        publishers.remove(publisher);
    }

    public void backpressureReleased(Backpressure backpressure) {
        for (Throttled publisher : new ArrayList<>(publishers)) {
            if (publisher.backpressureReleased(backpressure)) {
                publishers.remove(publisher);
            }
        }
    }

    public int size() {
        return publishers.size();
    }
}
