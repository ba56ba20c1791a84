package io.rotamq.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.OwnerRequests;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs {@code rotamq} in this process, and calls the API, against one admin port. */
public record StreamOperator(String url) {
    /** An exit status and all output, or an HTTP status and the body. */
    public record Answer(int status, String text) {
        public JsonNode json() {
            return JsonMapper.shared().readTree(text);
        }
    }

    public static StreamOperator of(Admin admin) {
        try (admin) {
            return new StreamOperator(admin.url());
        }
    }

    public static Answer rotamq(String... arguments) {
        Cli result = Cli.run(arguments);
        return new Answer(result.status(), result.out() + result.err());
    }

    public Answer attempt(String arguments) {
        return rotamq(("streams " + arguments + " --admin " + url).split(" "));
    }

    /** The output of a {@code rotamq streams} command, which must succeed. */
    public String streams(String arguments) {
        Answer answer = attempt(arguments);
        assertThat(answer.status()).as(answer.text()).isZero();
        return answer.text();
    }

    /** Runs a {@code rotamq groups} command. */
    public Answer attemptOnGroups(String arguments) {
        return rotamq(("groups " + arguments + " --admin " + url).split(" "));
    }

    /** The output of a {@code rotamq groups} command, which must succeed. */
    public String groups(String arguments) {
        Answer answer = attemptOnGroups(arguments);
        assertThat(answer.status()).as(answer.text()).isZero();
        return answer.text();
    }

    /** Single quotes in the body stand for double ones. */
    public Answer http(String method, String path, String body)
            throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> response =
                    OwnerRequests.send(
                            client,
                            HttpRequest.newBuilder(URI.create(url + "/api/v1/streams" + path))
                                    .header("Content-Type", "application/json")
                                    .method(
                                            method,
                                            HttpRequest.BodyPublishers.ofString(
                                                    body.replace('\'', '"')))
                                    .build());
            return new Answer(response.statusCode(), response.body());
        }
    }

    /** The first code block of the manual in a language. */
    static String example(String language) throws IOException {
        String page = Files.readString(Path.of("../docs/guides/streams.md"));
        int from = page.indexOf('\n', page.indexOf("```" + language)) + 1;
        return page.substring(from, page.indexOf("```", from));
    }
}
