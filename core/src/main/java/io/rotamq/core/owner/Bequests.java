package io.rotamq.core.owner;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Wills that this node is about to publish, and has asked the registry for. If the session gets
 * another owner at that moment the registry says no; but the next owner leaves them to this node if
 * it finds it. Any thread.
 */
public final class Bequests {
    private static final int REMEMBERED = 10_000;

    /** By client; guarded by this. */
    private final Map<String, List<Bequest>> open = new Latest<>(REMEMBERED);

    /** Runs on its shard, once. */
    private final class Bequest implements Runnable {
        private final String clientId;
        private final Consumer<Runnable> shard;
        private final Runnable publish;
        private boolean done;

        Bequest(String clientId, Consumer<Runnable> shard, Runnable publish) {
            this.clientId = clientId;
            this.shard = shard;
            this.publish = publish;
        }

        @Override
        public void run() {
            if (!done) {
                done = true;
                remove(this);
                publish.run();
            }
        }
    }

    /**
     * Remembers a will until it is published.
     *
     * @param shard runs something on the shard of the session
     * @return publishes the will there, unless that was done
     */
    public synchronized Runnable add(String clientId, Consumer<Runnable> shard, Runnable publish) {
        Bequest bequest = new Bequest(clientId, shard, publish);
        open.computeIfAbsent(clientId, id -> new ArrayList<>(1)).add(bequest);
        return bequest;
    }

    private synchronized void remove(Bequest bequest) {
        List<Bequest> all = open.get(bequest.clientId);
        if (all != null && all.remove(bequest) && all.isEmpty()) {
            open.remove(bequest.clientId);
        }
    }

    /** They are this node's to publish, whatever the registry will say. */
    public void execute(String clientId) {
        take(clientId).forEach(bequest -> bequest.shard.accept(bequest));
    }

    /** The next owner went on without this node, and has seen to them. */
    public void forget(String clientId) {
        take(clientId);
    }

    private synchronized List<Bequest> take(String clientId) {
        List<Bequest> all = open.remove(clientId);
        return all == null ? List.of() : all;
    }
}
