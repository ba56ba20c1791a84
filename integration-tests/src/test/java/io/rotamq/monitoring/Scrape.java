package io.rotamq.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.testkit.TestBroker;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.List;

/** The samples of one request for {@code /metrics}. */
record Scrape(List<String> lines) {
    static Scrape of(TestBroker broker) throws IOException {
        try (InputStream in = URI.create(broker.admin().url() + "/metrics").toURL().openStream()) {
            return new Scrape(new String(in.readAllBytes(), UTF_8).lines().toList());
        }
    }

    List<String> series(String name) {
        return lines.stream()
                .filter(line -> line.startsWith(name + "{") || line.startsWith(name + " "))
                .toList();
    }
}
