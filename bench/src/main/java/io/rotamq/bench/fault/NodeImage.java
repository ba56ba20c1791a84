package io.rotamq.bench.fault;

import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Workspace;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;

/**
 * The code that the nodes run: this JVM's class path, packed into jars so that an AOT cache
 * applies. Restarts take most of a run's time, and the distribution's cache lacks the cluster's
 * classes.
 */
final class NodeImage implements AutoCloseable {
    private static final String PLANTED_SOURCE = "replication/src/test/planted/QuorumCommit.java";
    private static final String CACHE_OPTIONS = "cache.options";

    /** Relative to the workspace, in which the nodes run. */
    private static final String CACHE = "image/node.aot";

    private final Workspace workspace;
    private final Path root;
    private final Path directory;

    NodeImage(Workspace workspace, Path root) {
        this.workspace = workspace;
        this.root = root;
        directory = workspace.directory().resolve("image");
    }

    /** The planted fault shadows a class, so the product needs no switch for it. */
    BrokerLauncher build(boolean plantEarlyAck) throws IOException {
        List<String> entries =
                new ArrayList<>(List.of(Commands.classPath().split(File.pathSeparator)));
        Files.createDirectories(directory);
        if (plantEarlyAck) {
            Path planted = directory.resolve("planted");
            workspace.run(
                    Commands.jdk(
                            "javac",
                            "-proc:none",
                            "-cp",
                            Commands.classPath(),
                            "-d",
                            planted,
                            root.resolve(PLANTED_SOURCE)));
            entries.addFirst(planted.toString());
        }
        for (int i = 0; i < entries.size(); i++) {
            if (Files.isDirectory(Path.of(entries.get(i)))) {
                entries.set(i, pack(entries.get(i), directory.resolve(i + ".jar").toString()));
            }
        }
        BrokerLauncher launcher =
                BrokerLauncher.ofClasses(root, String.join(File.pathSeparator, entries));
        setCacheOption("");
        return launcher.withJavaOptions(List.of("@image/" + CACHE_OPTIONS));
    }

    /** Restarts a node of the loaded cluster, and caches what it ran for all later starts. */
    void train(Node node, Runnable load) throws IOException {
        node.kill();
        setCacheOption("-XX:AOTCacheOutput=" + CACHE);
        node.start();
        load.run();
        node.process().stop();
        setCacheOption("-XX:AOTCache=" + CACHE);
        node.start();
    }

    private void setCacheOption(String option) throws IOException {
        Files.writeString(directory.resolve(CACHE_OPTIONS), option);
    }

    @Override
    public void close() throws IOException {
        Workspace.delete(directory);
    }

    private static String pack(String classes, String jar) throws IOException {
        if (ToolProvider.findFirst("jar")
                        .orElseThrow()
                        .run(
                                System.out,
                                System.err,
                                "--create",
                                "--no-compress",
                                "--file",
                                jar,
                                "-C",
                                classes,
                                ".")
                != 0) {
            throw new IOException("cannot pack " + classes);
        }
        return jar;
    }
}
