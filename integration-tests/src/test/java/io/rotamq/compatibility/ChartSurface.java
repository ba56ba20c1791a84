package io.rotamq.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.json.JsonMapper;

/** Lists the values of the Helm chart, with their types and defaults. */
final class ChartSurface {
    private ChartSurface() {}

    static Set<String> of(Path chart) throws IOException {
        Set<String> lines =
                OpenApiSurface.ofSchema(
                        new JsonMapper().readTree(chart.resolve("values.schema.json")));
        String values = Files.readString(chart.resolve("values.yaml"));
        addDefaults(
                "default $",
                new Load(LoadSettings.builder().build()).loadFromString(values),
                lines);
        return lines;
    }

    private static void addDefaults(String path, Object value, Set<String> lines) {
        if (value instanceof Map<?, ?> map) {
            map.forEach((key, child) -> addDefaults(path + "." + key, child, lines));
        } else {
            lines.add((path + " " + value).strip());
        }
    }
}
