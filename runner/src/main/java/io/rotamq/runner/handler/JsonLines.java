package io.rotamq.runner.handler;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.json.JsonMapper;

/** Gives a command or an endpoint a batch as one job, whose payload has a line of JSON for each. */
public final class JsonLines {
    static final String BATCH_SIZE = "batch-size";

    private static final JsonMapper JSON = JsonMapper.shared();

    private JsonLines() {}

    public static Job of(List<Job> batch) {
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        try (JsonGenerator json = JSON.writer().withRootValueSeparator("").createGenerator(lines)) {
            batch.forEach(job -> write(job, json));
        }
        return new Job(
                lines.toByteArray(),
                Map.of(
                        "content-type",
                        "application/x-ndjson",
                        BATCH_SIZE,
                        Integer.toString(batch.size())),
                null,
                0);
    }

    private static void write(Job job, JsonGenerator json) {
        json.writeStartObject();
        for (String name : List.of("id", "topic", "key", "time", "publisher")) {
            json.writeStringProperty(name, job.metadata().get(name));
        }
        json.writeNumberProperty("attempt", job.attempt());
        for (String name : List.of("after-dead-letter", "content-type")) {
            if (job.metadata().containsKey(name)) {
                json.writeStringProperty(name, job.metadata().get(name));
            }
        }
        json.writeName("properties").writeRawValue(job.properties());
        try {
            json.writeStringProperty(
                    "payload",
                    UTF_8.newDecoder().decode(ByteBuffer.wrap(job.payload())).toString());
        } catch (CharacterCodingException e) {
            json.writeStringProperty(
                    "payload-base64", Base64.getEncoder().encodeToString(job.payload()));
        }
        json.writeEndObject().writeRaw('\n');
    }
}
