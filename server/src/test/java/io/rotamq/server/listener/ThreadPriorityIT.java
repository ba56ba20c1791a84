package io.rotamq.server.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rotamq.server.listener.admission.ThreadPriority;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class ThreadPriorityIT {
    private static int niceness() throws IOException {
        String stat = Files.readString(Path.of("/proc/thread-self/stat"));
        return Integer.parseInt(stat.substring(stat.lastIndexOf(')')).split(" ", -1)[17]);
    }

    private static String output(String... command) throws IOException {
        try (BufferedReader out = new ProcessBuilder(command).start().inputReader()) {
            return out.readAllAsString().strip();
        }
    }

    private static <T> T onNewThread(Callable<T> work) throws Exception {
        FutureTask<T> task = new FutureTask<>(work);
        Thread.ofPlatform().start(task);
        return task.get();
    }

    @Test
    void risesWhereThatIsAllowedAndIsNotInherited() throws Exception {
        assumeTrue(niceness() == 0, "the tests run at another priority");
        int allowed = Integer.parseInt(output("nice", "-n", "-10", "nice"));

        List<Integer> ownAndChilds =
                onNewThread(() -> {
                    ThreadPriority.raise();
                    return List.of(niceness(), onNewThread(ThreadPriorityIT::niceness));
                });

        assertThat(ownAndChilds).containsExactly(allowed, 0);
        assertThat(niceness()).isZero();
    }

    @Test
    void keepsThePriorityThatAnOperatorHasChosen() throws Exception {
        int after =
                onNewThread(() -> {
                    Path thread = Path.of("/proc/thread-self").toRealPath().getFileName();
                    output("renice", "19", "-p", thread.toString());
                    ThreadPriority.raise();
                    return niceness();
                });

        assertThat(after).isEqualTo(19);
    }
}
