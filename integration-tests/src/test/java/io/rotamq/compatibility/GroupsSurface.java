package io.rotamq.compatibility;

import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** Probes the routes and commands for operating groups, dead letters and bans. */
final class GroupsSurface {
    private static final String REQUESTS =
            """
            GET /api/v1/groups?problems=true
            GET /api/v1/group?share=g
            GET /api/v1/group/dead-letters?share=g
            POST /api/v1/group/pause?share=g
            POST /api/v1/group/dead-letters/redrive?share=g {"all":true}
            POST /api/v1/group/dead-letters/discard?share=g {"all":true}
            POST /api/v1/group/seek?share=g {"to":"latest"}
            POST /api/v1/group/resume?share=g
            PATCH /api/v1/group?share=g {"max-attempts":3}
            PATCH /api/v1/group?share=g {"max-attempts":"many"}
            POST /api/v1/bans {"kind":"user","value":"u","duration":"1h","reason":"r"}
            POST /api/v1/bans {}
            GET /api/v1/bans
            DELETE /api/v1/bans?kind=user&value=u
            GET /api/v1/refusals
            GET /api/v1/history/growing
            """;
    private static final String COMMANDS =
            """
            groups list --problems --admin=URL
            groups show g --admin=URL
            groups set g --ack-timeout=1m --admin=URL
            groups set g --settle=explicit --admin=URL
            groups pause g --admin=URL
            groups resume g --admin=URL
            groups seek g earliest --admin=URL
            groups dead-letters g --admin=URL
            groups dead-letters none --admin=URL
            groups make-durable g --dry-run --admin=URL
            clients ban client-id c --for=1h --admin=URL
            clients bans --admin=URL
            clients unban client-id c --admin=URL
            clients unban client-id c --admin=URL
            clients refusals --admin=URL
            """;
    private static final String CONVERSION =
            """
            POST /api/v1/group/make-durable?share=g {}
            POST /api/v1/group/make-durable?share=none {}
            GET /api/v1/group?share=g
            """;

    private GroupsSurface() {}

    static Set<String> probe(Path directory) throws Exception {
        try (CliProcess broker = CliProcess.broker(directory, List.of());
                SurfaceProbe probe = new SurfaceProbe(broker.adminUrl(), directory)) {
            RawClient member = broker.client(ConnectPacket.v5("member").lasting(600));
            member.subscribe("$share/g/t", 1);
            probe.requests("POST /api/v1/group/dead-letters/store?share=g {}");
            broker.client(ConnectPacket.v5("publisher")).publish("t", "m", 1);
            member.send(AckPacket.puback(member.delivery().packetId()).code(0x80));
            probe.awaitMatch("/api/v1/group/dead-letters?share=g", "\"payload\"");
            probe.awaitMatch("/api/v1/groups?problems=true", "dead_letters");
            probe.awaitMatch("/api/v1/group?share=g", "\"job-seconds\":\\d");
            probe.requests(REQUESTS);
            probe.commands(COMMANDS);
            probe.requests(CONVERSION);
            return probe.lines();
        }
    }
}
