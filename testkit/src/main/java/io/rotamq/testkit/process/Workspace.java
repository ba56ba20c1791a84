package io.rotamq.testkit.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A directory and the processes that run in it. They are killed on close and when the JVM exits.
 */
public final class Workspace implements AutoCloseable {
    private final Path directory;
    private final List<Child> children = new ArrayList<>();
    private final Thread hook = new Thread(this::killAll);
    private boolean closed;

    public Workspace(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory).toAbsolutePath();
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Deletes a directory tree, if it exists. */
    public static void delete(Path tree) throws IOException {
        if (Files.exists(tree)) {
            try (Stream<Path> paths = Files.walk(tree)) {
                for (Path path : paths.toList().reversed()) {
                    Files.delete(path);
                }
            }
        }
    }

    public Path directory() {
        return directory;
    }

    /** Starts a process that logs to NAME.log. */
    public synchronized Child spawn(String name, List<String> command) throws IOException {
        if (closed) {
            throw new IllegalStateException("shutting down");
        }
        ProcessBuilder builder = Commands.builder(command).directory(directory.toFile());
        builder.environment().put("ROTAMQ_JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        children.removeIf(child -> !child.isAlive());
        children.add(new Child(builder, directory.resolve(name + ".log")));
        return children.getLast();
    }

    /** Runs a command to its end and returns its output. */
    public String run(List<String> command) throws IOException {
        return spawn("commands", command).awaitExit();
    }

    @Override
    public void close() {
        killAll();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The JVM is already exiting.
        }
    }

    private synchronized void killAll() {
        closed = true;
        children.reversed().forEach(Child::kill);
    }
}
