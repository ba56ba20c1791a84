package io.rotamq.config.settings;

import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.EntryListType;
import io.rotamq.config.parser.RawValue;
import io.rotamq.config.parser.Section;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.Values;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The streams declared in the configuration file. */
public record StreamSettings(List<StreamDefinition> declared) {
    public static final StreamSettings NONE = new StreamSettings(List.of());

    public static final Setting<List<RawValue.Entry>> STREAMS =
            Setting.of(
                    "streams",
                    new EntryListType(StreamOptions.STREAM),
                    "",
                    "Streams to create or update at every start. Removing an entry deletes"
                            + " nothing.");

    static final Section SECTION =
            new Section("Streams", "See [streams](../guides/streams.md).", List.of(STREAMS));

    public StreamSettings {
        declared = List.copyOf(declared);
    }

    public static StreamSettings of(Values values) throws ConfigurationException {
        Map<String, StreamDefinition> streams = new LinkedHashMap<>();
        for (RawValue.Entry entry : values.get(STREAMS)) {
            StreamDefinition stream = StreamOptions.stream(entry);
            if (streams.put(stream.name(), stream) != null) {
                throw ConfigurationException.at(
                        entry.origin(),
                        entry.name(),
                        "stream " + stream.name() + " is declared twice");
            }
        }
        if (streams.isEmpty()) {
            return NONE;
        }

        if (!StoreSettings.of(values).enabled()) {
            throw values.conflict(STREAMS, "streams need storage.enabled: true");
        }
        try {
            new Catalog(streams.values()).resolve(new Catalog(List.of()), () -> 0);
        } catch (StreamException e) {
            throw values.conflict(STREAMS, e.getMessage());
        }
        return new StreamSettings(List.copyOf(streams.values()));
    }
}
