package io.rotamq.tools.qualify.report;

import com.github.mustachejava.DefaultMustacheFactory;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** Writes report.json and the self-contained report.html, whose template escapes all text. */
public final class ReportFiles {
    private static final String TEMPLATE = "io/rotamq/tools/qualify/report/report.html.mustache";

    private ReportFiles() {}

    /** Writes both files into an existing directory, and returns the HTML file. */
    public static Path write(Report report, Path directory) throws IOException {
        JsonMapper json =
                JsonMapper.builder()
                        .propertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE)
                        .build();
        Files.writeString(
                directory.resolve("report.json"),
                json.writerWithDefaultPrettyPrinter().writeValueAsString(report) + "\n");
        List<Map<String, Object>> sections =
                report.checks().stream()
                        .map(check ->
                                Map.<String, Object>of(
                                        "check", check, "timeline", Timeline.of(check)))
                        .toList();
        StringWriter html = new StringWriter();
        new DefaultMustacheFactory()
                .compile(TEMPLATE)
                .execute(html, Map.of("report", report, "sections", sections));
        return Files.writeString(directory.resolve("report.html"), html.toString());
    }
}
