package io.rotamq.server.group;

import io.rotamq.api.ApiException;
import io.rotamq.api.Refusals;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.server.group.GroupDirectory.Durable;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Repeats a request whose group has moved meanwhile. A change ends by itself at any moment, and
 * then the stream and the filter that the request has looked up are gone. Blocks.
 */
record MoveRetry(GroupDirectory groups) {
    private static final int MAX_ATTEMPTS = 3;

    /** A partition's leader may learn of a move before this node does. */
    private static final Duration CATALOG_WAIT = Duration.ofSeconds(1);

    private static final Duration POLL = Duration.ofMillis(5);

    /** One attempt of a request. */
    @FunctionalInterface
    interface Attempt<T> {
        T run() throws ApiException, StreamException, IOException;
    }

    /** The same for one group, which is given by its present name. */
    @FunctionalInterface
    interface GroupAttempt<T> {
        T run(GroupName name) throws ApiException, StreamException, IOException;
    }

    /** Repeats after any move, because the result may mix both streams. */
    <T> T read(GroupName name, GroupAttempt<T> attempt) throws ApiException, IOException {
        return run(only(name), true, () -> attempt.run(groups.current(name)));
    }

    <T> T readAll(Attempt<T> attempt) throws ApiException, IOException {
        return run(() -> groups.durable().values(), true, attempt);
    }

    /**
     * Repeats only what was refused. A purge may itself have ended the change, and a second one
     * would drop the later jobs.
     */
    <T> T write(GroupName name, GroupAttempt<T> attempt) throws ApiException, IOException {
        return run(only(name), false, () -> attempt.run(groups.current(name)));
    }

    private Supplier<Collection<Durable>> only(GroupName name) {
        return () -> Stream.ofNullable(groups.durable(name)).toList();
    }

    private <T> T run(Supplier<Collection<Durable>> subjects, boolean reads, Attempt<T> attempt)
            throws ApiException, IOException {
        for (int i = 1; i < MAX_ATTEMPTS; i++) {
            Collection<Durable> before = subjects.get();
            try {
                T result = once(attempt);
                if (!reads || !anyMoved(before)) {
                    return result;
                }
            } catch (ApiException e) {
                if (!isDueToMove(e, reads, before)) {
                    throw e;
                }
            }
        }
        return once(attempt);
    }

    private static <T> T once(Attempt<T> attempt) throws ApiException, IOException {
        try {
            return attempt.run();
        } catch (StreamException e) {
            throw Refusals.of(e);
        }
    }

    private boolean isDueToMove(ApiException failure, boolean reads, Collection<Durable> before) {
        return switch (failure.status()) {
            case 404 -> awaitMove(before);
            case 409 -> anyMoved(before);
            case 503 -> reads && awaitMove(before); // a write may have taken effect
            default -> false;
        };
    }

    private boolean awaitMove(Collection<Durable> before) {
        boolean changing = before.stream().anyMatch(each -> each.definition().change() != null);
        long deadline = System.nanoTime() + CATALOG_WAIT.toNanos();
        while (changing && !anyMoved(before) && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(POLL.toNanos());
        }
        return anyMoved(before);
    }

    private boolean anyMoved(Collection<Durable> before) {
        return before.stream().map(Durable::definition).anyMatch(this::isReplaced);
    }

    private boolean isReplaced(GroupDefinition old) {
        Durable now = groups.durable(GroupName.of(old.group()));
        return now != null && now.definition().id() != old.id();
    }
}
