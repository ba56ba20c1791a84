package io.rotamq.compatibility;

import io.rotamq.core.cluster.registry.NodeRecord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Records the fixtures of the build that is on the class path. */
final class Recorder {
    private Recorder() {}

    /** Writes files into an empty directory, and returns the names of those to keep. */
    private interface Sample {
        List<String> write(Path directory) throws Exception;
    }

    /**
     * Records the build.
     *
     * @param arguments the output directory, and an empty directory
     */
    public static void main(String... arguments) throws Exception {
        Path output = Files.createDirectories(Path.of(arguments[0]));
        Path scratch = Path.of(arguments[1]).toAbsolutePath();
        Files.write(output.resolve("worker-api.txt"), WorkerApi.shownIn(Path.of("docs")));
        // A plain reference would be compiled in, and so not be that of the release.
        Object level = NodeRecord.class.getField("FEATURE_LEVEL").get(null);
        Files.write(output.resolve("feature-level.txt"), List.of(level.toString()));
        Files.write(output.resolve("settings.txt"), CommandSurface.settings());
        Files.write(output.resolve("setting-values.txt"), CommandSurface.acceptedValues());
        Files.write(output.resolve("flags.txt"), CommandSurface.flags());
        Files.write(output.resolve("running.txt"), RunningSurface.probe(empty(scratch)));
        Files.write(output.resolve("api.txt"), ApiSurface.probe(empty(scratch)));
        Files.write(output.resolve("groups-api.txt"), GroupsSurface.probe(empty(scratch)));
        Files.write(output.resolve("runner.txt"), RunnerSurface.probe(empty(scratch)));
        Files.write(output.resolve("operations-api.txt"), OperationsSurface.probe(empty(scratch)));
        Files.write(output.resolve("jobs-api.txt"), JobsSurface.probe(empty(scratch)));
        Files.write(output.resolve("chart.txt"), ChartSurface.of(Path.of("deploy/helm")));
        record(SampleStandalone::write, scratch, output.resolve("rows.zip"));
        record(SampleFolder::write, scratch, output.resolve("folder.zip"));
        record(SampleJobs::write, scratch, output.resolve("jobs.zip"));
        record(SampleGroups::write, scratch, output.resolve("groups.zip"));
        record(SampleRunner::write, scratch, output.resolve("runner.zip"));
        record(
                directory -> new SampleContexts(directory).write(),
                scratch,
                output.resolve("contexts.zip"));
        record(SampleQueues::write, scratch, output.resolve("queues.zip"));
        record(SampleState::write, scratch, output.resolve("files.zip"));
        record(SampleStreams::write, scratch, output.resolve("streams.zip"));
        record(SampleTokens::write, scratch, output.resolve("tokens.zip"));
        record(SampleCheckpoints::write, scratch, output.resolve("worker.zip"));
        record(
                directory -> SampleCluster.write(directory, output.resolve("replication.txt")),
                scratch,
                output.resolve("replicated.zip"));
    }

    private static void record(Sample sample, Path scratch, Path archive) throws Exception {
        Path directory = empty(scratch);
        Archives.pack(directory, sample.write(directory), archive);
    }

    private static Path empty(Path scratch) throws Exception {
        return Files.createTempDirectory(scratch, "sample");
    }
}
