package io.rotamq.loadtesting;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.TestBroker;
import io.rotamq.tools.bench.BenchCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A finished run of the command. */
record BenchRun(int status, String out, String err) {
    static BenchRun against(int port, String arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int status =
                new CommandLine(new BenchCommand())
                        .setOut(new PrintWriter(out))
                        .setErr(new PrintWriter(err))
                        .execute((arguments + " 127.0.0.1:" + port).split(" ", -1));
        return new BenchRun(status, out.toString(), err.toString());
    }

    static void createStream(TestBroker broker, String stream)
            throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest create =
                    HttpRequest.newBuilder(URI.create(broker.admin().url() + "/api/v1/streams"))
                            .header("Content-Type", "application/json")
                            .POST(HttpRequest.BodyPublishers.ofString(stream))
                            .build();
            assertThat(http.send(create, HttpResponse.BodyHandlers.discarding()).statusCode())
                    .isBetween(200, 201);
        }
    }

    JsonNode result(String pointer) {
        assertThat(out).as(err).isNotEmpty();
        return JsonMapper.shared().readTree(out).requiredAt("/result/" + pointer);
    }

    long count(String name) {
        return result("counts/" + name).longValue();
    }
}
