package io.rotamq.cluster.supervisor;

import io.rotamq.cluster.supervisor.NameCheck.Verdict;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/**
 * Holds a starting peer back until it is clear that no other process runs under its name. Two would
 * cast the same vote, or take each other's place. Decided on the supervisor's thread; any thread
 * may wait.
 */
final class DuplicateNameGuard {
    /** The first calls of a process that has just started can time out. */
    private static final int ATTEMPTS_WITHOUT_ANSWER = 3;

    static final String STOPPED = "the node was stopped while it started";

    /** The reason for a refusal; empty if the node is admitted. */
    private final CompletableFuture<String> outcome = new CompletableFuture<>();

    private int unanswered;

    boolean isGranted() {
        return "".equals(outcome.getNow(null));
    }

    boolean isRefused() {
        return outcome.isDone() && !isGranted();
    }

    void grant() {
        outcome.complete("");
    }

    void refuse(String reason) {
        outcome.complete(reason);
    }

    /** Returns why the node is not admitted, or nothing. */
    String decide(Verdict verdict, MemberReport own) {
        String obstacle =
                switch (verdict) {
                    case Verdict.Own() -> "";
                    case Verdict.Taken(String reason) -> {
                        refuse(reason);
                        yield reason;
                    }
                    // A member that only resumes takes nobody's place.
                    case Verdict.Unreachable(String reason) -> own.usable() == null ? reason : "";
                    case Verdict.Unknown() ->
                            ++unanswered < ATTEMPTS_WITHOUT_ANSWER ? "asking the peers" : "";
                };
        if (obstacle.isEmpty()) {
            grant();
        }
        return obstacle;
    }

    /** The wait has no bound, so the end of the process ends it too. */
    void await() throws IOException {
        Thread onExit = new Thread(() -> refuse(STOPPED));
        try {
            Runtime.getRuntime().addShutdownHook(onExit);
            outcome.get();
            Runtime.getRuntime().removeShutdownHook(onExit);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            refuse("interrupted");
        } catch (ExecutionException | IllegalStateException shuttingDown) {
            refuse(STOPPED);
        }
        if (isRefused()) {
            throw new IOException(outcome.join());
        }
    }
}
