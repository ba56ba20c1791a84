package io.rotamq.config;

import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.Values;
import io.rotamq.config.parser.YamlFile;
import io.rotamq.config.peers.PeerSettings;
import io.rotamq.config.settings.Settings;
import io.rotamq.formats.address.Peer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code cluster.peers} as the file has it now. Peers come, go and move without a restart of the
 * others, whose list from their start is then outdated.
 */
public final class CurrentPeers {
    private static final Logger LOG = LoggerFactory.getLogger(CurrentPeers.class);

    private CurrentPeers() {}

    /** The list from the start if it came from no file, or that has none to read now. */
    public static List<Peer> read(PeerSettings atStart) {
        Path file = atStart.file();
        if (file == null || !Files.isRegularFile(file)) {
            return atStart.listed();
        }
        try {
            List<Peer> peers =
                    Values.of(YamlFile.read(file, Settings.SCHEMA)).get(PeerSettings.PEERS);
            return peers.isEmpty() ? atStart.listed() : peers;
        } catch (ConfigurationException e) {
            LOG.warn("Cannot read cluster.peers again: {}", e.getMessage());
            return atStart.listed();
        }
    }
}
