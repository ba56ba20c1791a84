package io.rotamq.server.cluster.adoption;

import io.rotamq.core.port.Store;
import java.io.IOException;

/** A dead node that runs again inside this process, under its own name and without listeners. */
public interface AdoptedNode extends AutoCloseable {
    /** Recovers a node from its store and joins it to the cluster. */
    interface Starter {
        AdoptedNode start(String name, Store store) throws IOException;
    }

    /** Moves sessions and backlogs to the other nodes; call again until it returns true. */
    boolean handOver() throws InterruptedException;

    /** The sessions that it still has. */
    int sessions();

    /** The message memory that it still uses. */
    long bytes();

    @Override
    void close();
}
