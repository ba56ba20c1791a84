package io.rotamq.compatibility;

import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.process.Commands;
import io.rotamq.workers.runner.RunningWork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.json.JsonMapper;

/**
 * Probes the routes, commands and metrics of failing jobs, backup archives and contexts, and what
 * the runner gives a batch.
 */
final class JobsSurface {
    private static final String REQUESTS =
            """
            GET /api/v1/group/jobs?share=pool&state=failing&key=pool/a&limit=10
            GET /api/v1/group/jobs?share=none
            GET /api/v1/group/job?share=pool&id=pool/0/0
            GET /api/v1/group/job?share=pool&id=pool/0/99
            POST /api/v1/group/jobs/retry?share=pool {"all":true,"key":"pool/b"}
            POST /api/v1/group/jobs/retry?share=pool {}
            POST /api/v1/group/jobs/skip?share=pool {"ids":["LAST-ID"]}
            POST /api/v1/group/jobs/skip?share=pool {"ids":["LAST-ID"]}
            GET /api/v1/group/job?share=pool&id=LAST-ID
            GET /api/v1/group/dead-letters?share=pool&order=newest&search=refused
            GET /api/v1/group/dead-letters/errors?share=pool
            GET /api/v1/stream-options
            GET /api/v1/topics
            POST /api/v1/backup/archive
            """;
    private static final String COMMANDS =
            """
            groups jobs pool --state=failing --admin=URL
            groups jobs none --admin=URL
            groups job pool pool/0/1 --admin=URL
            groups job pool pool/0/99 --admin=URL
            groups jobs pool --retry=all --admin=URL
            groups jobs pool --skip=all --admin=URL
            groups set pool --retry-for=forever --max-rate=100/s --max-running=5 --admin=URL
            backup --download DIR/backup.zip --admin=URL
            restore DIR/backup.zip --data=DIR/restored
            restore DIR/none.zip --data=DIR/other
            """;
    private static final String CONTEXT_COMMANDS =
            """
            context add local --admin=URL
            context add empty
            context list
            context use local
            context use none
            groups list --context=local
            groups list --context=none
            context use --none
            context remove local
            context remove none
            """;

    private JobsSurface() {}

    static Set<String> probe(Path directory) throws Exception {
        try (CliProcess process = CliProcess.broker(directory, List.of());
                SurfaceProbe probe = new SurfaceProbe(process.adminUrl(), directory)) {
            SampleBroker broker = SampleBroker.open(process);
            broker.json("groups create pool pool/# --key=topic --partitions=1");
            RawClient publisher = broker.client("publisher");
            RawClient worker = broker.worker("pool");
            for (String topic : List.of("pool/a", "pool/b")) {
                publisher.publish(topic, "job", 1);
                SampleJobs.reject(worker, "retry 1h", "refused");
            }
            probe.awaitMatch("/api/v1/group/jobs?share=pool", "\"failing\":2");
            worker.leave();
            probe.requests(REQUESTS);
            probe.commands(COMMANDS);
            probe.commands(Map.of("HOME", directory.toString()), CONTEXT_COMMANDS);
            probe.metrics("");
            probe.lines()
                    .removeIf(line ->
                            line.matches("metric (?!rotamq_\\w*(failing|parked|backup)).*"));
            publisher.publish("pool/a", "job", 1);
            batch(process, directory.resolve("batch"), probe);
            return probe.lines();
        }
    }

    private static void batch(CliProcess broker, Path seen, SurfaceProbe probe) throws IOException {
        List<String> arguments =
                Commands.of(
                        "--group=pool",
                        "--broker=127.0.0.1:" + broker.port("mqtt"),
                        "--batch=10",
                        "--until-empty",
                        List.of("--", "sh", "-c", "{ echo $JOB_BATCH_SIZE; cat; } >\"$0\""),
                        seen);
        try (RunningWork work = new RunningWork(arguments)) {
            probe.lines().add("exit " + work.exitStatus() + " work --until-empty");
        }
        List<String> lines = Files.readAllLines(seen);
        probe.lines().add("variable JOB_BATCH_SIZE=" + lines.getFirst());
        probe.fields("batch $", JsonMapper.shared().readTree(lines.getLast()));
    }
}
