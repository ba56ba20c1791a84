package io.rotamq.server.doctor;

import io.rotamq.config.settings.Configuration;
import io.rotamq.core.port.StoreException;
import io.rotamq.core.stream.CatalogRecord;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.formats.jni.UnpackedLibraries;
import io.rotamq.server.stream.lifecycle.ConfiguredStreams;
import io.rotamq.storage.StoreView;
import java.nio.file.Files;
import java.util.List;

/** Compares the streams of a configuration file with those that exist. */
public final class StreamChecks {
    private static final String CHECK = "streams";

    private StreamChecks() {}

    public static List<Finding> compare(List<StreamDefinition> declared, Catalog present) {
        return ConfiguredStreams.merge(declared, present).problems().stream()
                .map(problem -> Finding.warning(CHECK, problem.text(), problem.fix()))
                .toList();
    }

    /** Reads the store without changing it, also while its broker runs. */
    static List<Finding> beforeStart(Configuration configuration) {
        List<StreamDefinition> declared = configuration.streams().declared();
        if (declared.isEmpty() || !Files.isDirectory(configuration.storeDirectory())) {
            return List.of();
        }
        try (StoreView store = StoreView.open(configuration.storeDirectory())) {
            UnpackedLibraries.delete();
            List<Finding> findings =
                    compare(declared, StoredState.catalog(store, CatalogRecord::decode));
            return findings.isEmpty()
                    ? List.of(Finding.ok(CHECK, "those of the configuration fit the stored ones"))
                    : findings;
        } catch (StoreException e) {
            return List.of(
                    Finding.warning(
                            CHECK,
                            "the stored ones were not compared with the configuration: "
                                    + e.getMessage(),
                            "run rotamq doctor again once the broker has started"));
        }
    }
}
