package io.rotamq.server.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rotamq.server.listener.admission.ThreadPriority;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class ThreadPriorityIT {
    private static int niceness() throws IOException {
        return niceness(Path.of("/proc/thread-self"));
    }

    private static int niceness(Path thread) throws IOException {
        String stat = Files.readString(thread.resolve("stat"));
        return Integer.parseInt(stat.substring(stat.lastIndexOf(')')).split(" ", -1)[17]);
    }

    private static Path oldestThread(String name) throws IOException {
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
            for (Path thread : threads) {
                if (Files.readString(thread.resolve("comm")).strip().equals(name)) {
                    return thread;
                }
            }
        }
        throw new AssertionError("no thread is named " + name);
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
    void raisesTheQuickCompilerAndNotTheCaller() throws Exception {
        assumeTrue(niceness() == 0, "the tests run at another priority");
        int allowed = Integer.parseInt(output("nice", "-n", "-10", "nice"));

        ThreadPriority.raiseCompiler();

        assertThat(niceness(oldestThread("C1 CompilerThre"))).isEqualTo(allowed);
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
