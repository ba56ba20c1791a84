package io.rotamq.compatibility;

import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** Probes {@code /api/v1}, its commands and the metrics of a standalone broker with streams. */
final class ApiSurface {
    private static final String DECLARATIONS =
            """
            POST /api/v1/streams {"name":"s","topics":["s/#"],"retention":{"max-age":"1d"}}
            POST /api/v1/streams {"name":"overlapping","topics":["s/1"]}
            DELETE /api/v1/streams/overlapping
            POST /api/v1/streams {}
            POST /api/v1/streams/s/subscriptions {"share":"d","filter":"s/#","type":"key_shared"}
            POST /api/v1/traces {"filter":"t"}
            """;
    private static final String REQUESTS =
            """
            GET /api/v1/traces
            POST /api/v1/traces/LAST-ID/stop
            GET /api/v1/traces/LAST-ID
            DELETE /api/v1/traces/LAST-ID
            GET /api/v1/traces/none
            GET /
            GET /api/v1/nothing
            PUT /api/v1/clients
            GET /api/v1/whoami
            GET /api/v1/overview
            GET /api/v1/cluster
            DELETE /api/v1/cluster/nodes/none
            GET /api/v1/groups?sort=backlog&limit=10
            GET /api/v1/group?share=g&filter=t
            GET /api/v1/group?share=none&filter=t
            DELETE /api/v1/group/backlog?share=g&filter=t
            GET /api/v1/explain?topic=t&client=member
            GET /api/v1/explain
            GET /api/v1/clients?state=connected&search=mem
            GET /api/v1/clients?limit=1001
            GET /api/v1/client?id=member
            GET /api/v1/client?id=none
            POST /api/v1/publish {"topic":"r","payload":"m","retain":true}
            GET /api/v1/retained
            GET /api/v1/retained/message?topic=r
            DELETE /api/v1/retained/message?topic=r
            DELETE /api/v1/retained/message?topic=r
            PATCH /api/v1/sharing?share=g&filter=t {"strategy":"sticky"}
            GET /api/v1/sharing
            GET /api/v1/sharing?share=g&filter=t
            PUT /api/v1/sharing/rules {"share":"x","strategy":"sticky"}
            GET /api/v1/sharing/rules
            DELETE /api/v1/sharing/rules?share=x
            DELETE /api/v1/sharing?share=g&filter=t
            POST /api/v1/backup {"directory":"DIR/backup"}
            GET /api/v1/streams
            GET /api/v1/streams/s
            GET /api/v1/streams/none
            PATCH /api/v1/streams/s {"retention":{"max-messages":1000}}
            GET /api/v1/streams/s/messages?partition=0&from=earliest&limit=10
            GET /api/v1/streams/s/subscriptions
            GET /api/v1/streams/s/subscriptions/d
            PATCH /api/v1/streams/s/subscriptions/d {"max-attempts":3,"dead-letter-topic":"dead"}
            PATCH /api/v1/group?share=d {"max-attempts":3,"dead-letter-topic":"dead"}
            POST /api/v1/streams/s/subscriptions/d/pause
            POST /api/v1/streams/s/subscriptions/d/seek {"to":"earliest","partition":0}
            POST /api/v1/streams/s/subscriptions/d/resume
            POST /api/v1/streams/s/subscriptions/d/redrive
            """;
    private static final String COMMANDS =
            """
            status --admin=URL
            openapi --admin=URL
            token whoami --admin=URL
            token create ops --role=admin --file=DIR/tokens
            token create ops --role=admin --file=DIR/tokens
            token list --file=DIR/tokens
            token revoke none --file=DIR/tokens
            clients list --admin=URL
            clients show member --admin=URL
            clients show none --admin=URL
            groups list --all-nodes --admin=URL
            groups purge g t --admin=URL
            publish r m --admin=URL
            retained list --admin=URL
            retained show none --admin=URL
            sharing show --admin=URL
            explain --topic=t --admin=URL
            explain --admin=URL
            trace --client=member --detach --admin=URL
            trace list --admin=URL
            streams list --admin=URL
            streams show s --admin=URL
            streams show none --admin=URL
            streams read s --admin=URL
            streams seek s d latest --admin=URL
            streams seek s d nowhere --admin=URL
            streams create s2 --admin=URL
            """;
    private static final String DELETIONS =
            """
            DELETE /api/v1/streams/s/subscriptions/d
            DELETE /api/v1/streams/s
            POST /api/v1/client/disconnect?id=member
            DELETE /api/v1/client?id=member
            """;

    private ApiSurface() {}

    static Set<String> probe(Path directory) throws Exception {
        Files.createDirectory(directory.resolve("cold"));
        try (CliProcess broker =
                        CliProcess.broker(
                                directory, List.of(), "--set=storage.cold.directory=cold");
                SurfaceProbe probe = new SurfaceProbe(broker.adminUrl(), directory)) {
            probe.requests(DECLARATIONS);
            RawClient member = broker.client(ConnectPacket.v5("member").lasting(600));
            RawClient publisher = broker.client(ConnectPacket.v5("publisher"));
            member.subscribe("$share/g/t", 1);
            member.subscribe("$share/d/s/#", 1);
            for (String topic : List.of("t", "s/1")) {
                publisher.publish(topic, "m", 1);
                member.delivery();
            }
            probe.awaitProcessorUse();
            probe.requests(REQUESTS);
            probe.metrics("rotamq_.*");
            probe.commands(COMMANDS);
            probe.requests(DELETIONS);
            probe.lines().addAll(OpenApiSurface.of(probe.get("/api/v1/openapi.json")));
            return probe.lines();
        }
    }
}
