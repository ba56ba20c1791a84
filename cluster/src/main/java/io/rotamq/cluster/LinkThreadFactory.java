package io.rotamq.cluster;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocalThread;

/** Makes the link's threads. Netty recycles its buffer objects only on threads of its own class. */
final class LinkThreadFactory extends DefaultThreadFactory {
    /** Recognised by {@link EndOfTurn#deferOnLink}. */
    static final class LinkThread extends FastThreadLocalThread {
        private LinkThread(Runnable task, String name) {
            super(task, name);
        }
    }

    LinkThreadFactory() {
        super("rotamq-link");
    }

    @Override
    protected Thread newThread(Runnable task, String name) {
        return new LinkThread(task, name);
    }
}
