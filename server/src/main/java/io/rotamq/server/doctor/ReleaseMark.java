package io.rotamq.server.doctor;

import io.rotamq.config.settings.Configuration;
import io.rotamq.core.cluster.registry.NodeRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file in the data directory with the feature level of the release that last started on it. It
 * tells the doctor whether an upgrade is still ahead. Releases up to 1.2.0 wrote none.
 */
public final class ReleaseMark {
    private static final Logger LOG = LoggerFactory.getLogger(ReleaseMark.class);
    private static final String FILE = "feature-level";

    private ReleaseMark() {}

    /** Call once the broker has started. Nothing depends on it but advice, so it never fails. */
    public static void write(Configuration configuration) {
        Path data = configuration.node().data();
        if (!configuration.storage().enabled() || !isOfEarlierRelease(data)) {
            return;
        }
        try {
            Files.writeString(data.resolve(FILE), NodeRecord.FEATURE_LEVEL + "\n");
        } catch (IOException e) {
            LOG.debug("Cannot write {}", data.resolve(FILE), e);
        }
    }

    static boolean isOfEarlierRelease(Path data) {
        try {
            return Integer.parseInt(Files.readString(data.resolve(FILE)).strip())
                    < NodeRecord.FEATURE_LEVEL;
        } catch (IOException | NumberFormatException _) {
            return true;
        }
    }
}
