package io.rotamq.workers.contract;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Forwards one worker's connection, but holds the broker's answer to its joining a group. */
final class LateSubackProxy implements AutoCloseable {
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private final WorkerProxy proxy;
    private volatile boolean subscribed;
    private volatile boolean holding;

    LateSubackProxy(int target) throws IOException {
        proxy = new WorkerProxy(target, this::watch, this::hold);
    }

    String option() {
        return proxy.option();
    }

    boolean holdsSuback() {
        return holding;
    }

    void release() {
        released.complete(true);
    }

    private String watch(String request) {
        subscribed |= request.contains("rotamq-describe");
        return request;
    }

    private String hold(String answer) {
        if (subscribed) {
            holding = true;
            released.join();
        }
        return answer;
    }

    @Override
    public void close() throws IOException {
        release();
        proxy.close();
    }
}
