package io.rotamq.server.doctor;

import static io.rotamq.server.doctor.UpgradeStep.step;

import java.util.List;

/** The upgrade steps for the limits of the listeners. */
final class ListenerSteps {
    static final List<UpgradeStep> ALL =
            List.of(
                    step(
                            "user-properties",
                            "Send more than 1,000 user properties in one packet",
                            """
                            Put them into the payload. The client is now disconnected with 0x97, and
                            a publish over HTTP gets 413
                            """),
                    step(
                            "filters-per-packet",
                            "Send more than 10,000 filters in one SUBSCRIBE or UNSUBSCRIBE",
                            "Send several packets. The client is now disconnected with 0x97"),
                    step(
                            "admin-connections",
                            "Keep hundreds of connections to the admin port open",
                            """
                            Allow 16 open files and 512 KiB of heap for each. Beyond its
                            [limit](limits.md#the-admin-port), the port closes idle connections
                            """));

    private ListenerSteps() {}
}
