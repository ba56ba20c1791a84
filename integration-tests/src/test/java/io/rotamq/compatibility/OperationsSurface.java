package io.rotamq.compatibility;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.CliProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * Probes the routes, commands and metrics of pools, the gate, delayed messages, bridges, runtime
 * users, rules and certificates, and the doctor.
 */
final class OperationsSurface {
    private static final String REQUESTS =
            """
            GET /api/v1/doctor
            GET /api/v1/subscriptions?topic=up/a
            DELETE /api/v1/losses
            POST /api/v1/groups {"share":"pool","filter":"pool/#"}
            POST /api/v1/groups {"share":"pool","filter":"pool/#"}
            DELETE /api/v1/group?share=pool
            GET /api/v1/streams/meters
            GET /api/v1/streams/meters/gaps
            POST /api/v1/streams/meters/gaps/skip {"key":"stopped"}
            POST /api/v1/streams/meters/gaps/set {"key":"current","number":9}
            GET /api/v1/delayed?filter=later/%23
            DELETE /api/v1/delayed?filter=later/due
            DELETE /api/v1/delayed/none
            GET /api/v1/bridges
            GET /api/v1/bridges/cloud
            GET /api/v1/bridges/none
            GET /api/v1/bridges/cloud/dead-letters
            GET /api/v1/bridges/cloud/dead-letters/errors
            POST /api/v1/bridges/cloud/skip {}
            POST /api/v1/bridges/cloud/dead-letters/discard {"all":true}
            POST /api/v1/bridges/cloud/dead-letters/redrive {"all":true}
            POST /api/v1/users {"name":"u","generate":true}
            POST /api/v1/users {"name":"u","generate":true}
            PATCH /api/v1/users {"name":"u","password":"sesame"}
            GET /api/v1/users
            DELETE /api/v1/users?name=u
            POST /api/v1/acl {"topic":"#","force":true}
            GET /api/v1/acl
            GET /api/v1/acl/test?action=publish&topic=t&user=u
            POST /api/v1/certificates {"name":"device"}
            GET /api/v1/certificates
            DELETE /api/v1/certificates?name=device
            """;
    private static final String COMMANDS =
            """
            groups create second second/# --key=topic --admin=URL
            groups create --admin=URL
            groups delete second --admin=URL
            groups delete none --admin=URL
            clients subscriptions --admin=URL
            status --dismiss-losses --admin=URL
            streams gaps meters --admin=URL
            streams gaps none --admin=URL
            delayed list --admin=URL
            delayed cancel --admin=URL
            delayed cancel --all --admin=URL
            bridges list --admin=URL
            bridges show none --admin=URL
            bridges skip cloud --admin=URL
            bridges resume cloud --admin=URL
            bridges pause cloud --admin=URL
            bridges dead-letters cloud --admin=URL
            users add v --generate --admin=URL
            users add v --generate --admin=URL
            users passwd v --generate --admin=URL
            users list --admin=URL
            users remove v --admin=URL
            users remove v --admin=URL
            acl add secret --deny --before=1 --admin=URL
            acl list --admin=URL
            acl remove 1 --admin=URL
            acl remove 9 --admin=URL
            cert issue pump --output=DIR/pump --admin=URL
            cert issue pump --output=DIR/pump --admin=URL
            cert list --admin=URL
            cert revoke pump --admin=URL
            cert revoke none --admin=URL
            cluster init --peers=a=192.0.2.1,b=192.0.2.2,c=192.0.2.3 --output=DIR/conf
            cluster init --peers=a=192.0.2.1,b=192.0.2.2,c=192.0.2.3 --output=DIR/conf
            cluster init --output=DIR/other
            """;

    private OperationsSurface() {}

    static Set<String> probe(Path directory) throws Exception {
        String ca = Cli.output("cert", "init", "--output=" + directory.resolve("ca"));
        SampleState.writeUsers(directory);
        try (SampleBridge bridge = new SampleBridge(directory)) {
            Files.writeString(
                    directory.resolve("rotamq.yaml"),
                    ca.replace("0.0.0.0", "127.0.0.1") + bridge.configuration());
            try (CliProcess process =
                            CliProcess.broker(
                                    directory,
                                    List.of(),
                                    "--config=rotamq.yaml",
                                    SampleState.USERS);
                    SurfaceProbe probe = new SurfaceProbe(process.adminUrl(), directory)) {
                SampleBroker broker = SampleBroker.open(process);
                bridge.fill(broker);
                new SampleRows(broker).fill();
                probe.metrics("");
                probe.lines()
                        .removeIf(line ->
                                !line.matches(
                                        "metric"
                                            + " rotamq_(bridge|delayed|stream_gate|access|certificate)_.*"));
                probe.requests(REQUESTS);
                probe.commands(COMMANDS);
                return probe.lines();
            }
        }
    }
}
