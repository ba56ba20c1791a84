package io.rotamq.compatibility;

import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.ClusterNode;
import io.rotamq.testkit.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node that runs as {@code rotamq start} in the sample's directory. So the paths that it stores
 * are relative, and a release's jars can run it when its fixtures are recorded.
 */
final class CommandNode extends ClusterNode {
    private final Path directory;
    private final List<String> options;
    private volatile @Nullable CliProcess process;

    /** The options come before the cluster's settings. */
    CommandNode(TestCluster owner, String name, Path directory, String... options) {
        super(owner, name);
        this.directory = directory;
        this.options = Stream.concat(Stream.of(options), Stream.of("--data=" + name)).toList();
    }

    CliProcess command() {
        return process;
    }

    @Override
    protected void startWith(String[] settings) {
        Stream<String> all =
                Stream.concat(options.stream(), Stream.of(settings).map(each -> "--set=" + each));
        try {
            process = CliProcess.broker(directory, List.of(), all.toArray(String[]::new));
            process.port("admin");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean isRunning() {
        return process != null;
    }

    @Override
    public void close() {
        if (process != null) {
            process.close();
            process = null;
        }
    }
}
