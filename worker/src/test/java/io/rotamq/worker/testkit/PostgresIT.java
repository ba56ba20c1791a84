package io.rotamq.worker.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

/** The tests' own PostgreSQL server, which starts beside other test JVMs. */
class PostgresIT {
    private static final int LOWEST_EPHEMERAL_PORT = 32_768;

    @Test
    void itsPortIsNotOneThatTheKernelAssigns() throws Exception {
        assertThat(Postgres.shared().port).isLessThan(LOWEST_EPHEMERAL_PORT);
    }

    @Test
    void aFailedStartNamesItsCause() throws Exception {
        try (Postgres server = Postgres.shared().standby()) {
            server.crash();
            try (ServerSocket taken =
                    new ServerSocket(server.port, 1, InetAddress.getLoopbackAddress())) {
                assertThatThrownBy(server::start)
                        .hasMessageContaining("Address already in use")
                        .hasMessageContaining("port " + taken.getLocalPort())
                        .cause()
                        .hasMessageContaining("pg_ctl: could not start server");
            }
        }
    }
}
