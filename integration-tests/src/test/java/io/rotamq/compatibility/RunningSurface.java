package io.rotamq.compatibility;

import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.process.EtcdProcess;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * Probes the routes of health, rules, publishes and backups, the basic commands and the metrics of
 * a two-node cluster.
 */
final class RunningSurface {
    private static final String REQUESTS =
            """
            GET /health/live
            HEAD /health/live
            GET /health/ready
            HEAD /health/ready
            GET /metrics
            GET /api/v1/cluster
            GET /cluster
            GET /groups
            GET /sharing/rules
            POST /publish {"topic":"u"}
            POST /backup {}
            GET /api/v1/groups
            GET /api/v1/group?share=g&filter=t
            PUT /api/v1/sharing/rules {"share":"x","filter":"*","strategy":"sticky"}
            PUT /api/v1/sharing/rules {"strategy":"none"}
            PATCH /api/v1/sharing/rules {"share":"x","backlog":{"high-water":5,"max-bytes":"1MiB"}}
            GET /api/v1/sharing/rules
            DELETE /api/v1/sharing/rules?share=x
            DELETE /api/v1/sharing/rules?share=none
            POST /api/v1/publish {"topic":"u","payload":"m","qos":2,"retain":true}
            POST /api/v1/publish {"topic":"u","payload-base64":"bQ==","properties":{"message-expiry":9}}
            POST /api/v1/publish {"topic":"u","properties":{"payload-format":"text","content-type":"a/b"}}
            POST /api/v1/publish {"topic":"u","properties":{"correlation-data-base64":"bQ=="}}
            POST /api/v1/publish {"topic":"u","properties":{"response-topic":"r","user-properties":[]}}
            POST /api/v1/publish {"topic":"$SYS/x"}
            POST /api/v1/publish {}
            GET /api/v1/publish
            POST /api/v1/backup {"directory":"DIR/by-http"}
            POST /api/v1/backup {"directory":"DIR"}
            POST /api/v1/backup {}
            """;
    private static final String COMMANDS =
            """
            version
            nothing
            config
            config show
            config check
            config check DIR/empty
            config check DIR/missing
            start --set=mqtt.port=x
            start --data=DIR/one --set=mqtt.port=0 --set=websocket.port=0 --set=admin.port=0
            passwd DIR/users alice
            passwd DIR alice
            groups list --admin=URL
            groups show g t --admin=URL
            groups show g --admin=URL
            groups show none t --admin=URL
            groups rules --json --admin=URL
            groups set --share=y --strategy=sticky --admin=URL
            groups set --strategy=none --admin=URL
            groups reset --share=y --admin=URL
            groups reset --share=none --admin=URL
            cluster status --admin=URL
            backup DIR/backup --admin=URL
            backup DIR --admin=URL
            restore DIR/backup --data=DIR/restored
            restore DIR/backup --data=DIR/one
            store inspect --data=DIR/restored
            store inspect --store=DIR/missing
            """;

    private RunningSurface() {}

    static Set<String> probe(Path directory) throws Exception {
        Files.createFile(directory.resolve("empty"));
        try (EtcdProcess etcd = EtcdProcess.start(directory);
                CliProcess one = node("one", directory, etcd);
                CliProcess two = node("two", directory, etcd);
                SurfaceProbe probe = new SurfaceProbe(one.adminUrl(), directory)) {
            two.port("mqtt");
            probe.awaitMatch("/api/v1/cluster", "\"reachable\":true");
            probe.awaitProcessorUse();
            one.client(ConnectPacket.v5("member")).subscribe("$share/g/t", 1);
            probe.requests(REQUESTS);
            probe.awaitMatch("/metrics", "rotamq_file_not_in_force.*node=\"two\"");
            probe.metrics("rotamq_.*");
            probe.commands(COMMANDS);
            probe.lines().add("exit " + one.stop() + " at SIGTERM");
            return probe.lines();
        }
    }

    private static CliProcess node(String name, Path directory, EtcdProcess etcd)
            throws IOException {
        return CliProcess.broker(
                directory,
                List.of(),
                "--data=" + name,
                "--set=cluster.enabled=true",
                "--set=cluster.replicas=1",
                "--set=cluster.etcd.lease-ttl=30s", // outlasts a busy machine
                "--set=cluster.node=" + name,
                "--set=cluster.link.port=" + FreePort.take(),
                "--set=cluster.etcd.endpoints=" + etcd.endpoint());
    }
}
