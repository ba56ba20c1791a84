package io.rotamq.worker.gate;

import io.rotamq.worker.testkit.PgBouncer;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The whole contract, leases included, when transactions rotate over a pooler's sessions. */
@Tag("full")
class PgBouncerGateIT extends PostgresGateIT {
    @TempDir Path directory;
    @AutoClose private PgBouncer pooler;

    @Override
    String newDatabase() throws Exception {
        if (pooler != null) {
            pooler.close();
        }
        pooler = new PgBouncer(directory, 3);
        return pooler.url;
    }
}
