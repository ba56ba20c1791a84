package io.rotamq.server.listener.admission;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;

/**
 * Tells a shard of its lost connections a few at a time. Each may cost a will and several writes,
 * and thousands at once would hold up the clients that are still connected. Every batch waits for
 * the work that the shard has, among it that of the previous batch. Owned by the shard's loop.
 */
public final class DisconnectQueue {

    static final int BATCH = 32;

    private final Executor mailbox;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private int handled;
    private boolean posted;

    public DisconnectQueue(Executor mailbox) {
        this.mailbox = mailbox;
    }

    /** Runs it at once, unless a batch of others has just run. */
    public void submit(Runnable disconnect) {
        if (handled < BATCH) {
            run(disconnect);
        } else {
            waiting.add(disconnect);
        }
    }

    private void run(Runnable disconnect) {
        handled++;
        disconnect.run();
        if (handled >= BATCH && !posted) {
            posted = true;
            mailbox.execute(this::nextBatch);
        }
    }

    private void nextBatch() {
        posted = false;
        handled = 0;
        while (handled < BATCH && !waiting.isEmpty()) {
            run(waiting.remove());
        }
    }
}
