package io.rotamq.server.doctor;

import io.rotamq.config.settings.Configuration;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.core.stream.CatalogRecord;
import io.rotamq.core.stream.catalog.CatalogVersion;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.formats.jni.UnpackedLibraries;
import io.rotamq.server.stream.lifecycle.ConfiguredStreams;
import io.rotamq.storage.StoreView;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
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
            List<Finding> findings = compare(declared, stored(store));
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

    /** A standalone broker has a record for each stream, and a node a copy of the cluster's. */
    private static Catalog stored(StoreView store) {
        byte[] ofCluster = CatalogVersion.KEY.getBytes(StandardCharsets.UTF_8);
        List<CatalogRecord> records = new ArrayList<>();
        store.forEach(
                Store.Kind.META,
                (key, value) -> {
                    if (Arrays.equals(key, ofCluster)) {
                        records.addAll(
                                CatalogVersion.decode(new String(value, StandardCharsets.UTF_8))
                                        .records());
                    } else {
                        CatalogRecord.read(key, value).ifPresent(records::add);
                    }
                });
        return new Catalog(
                records.stream()
                        .filter(each -> !each.deleted())
                        .map(CatalogRecord::stream)
                        .toList());
    }
}
