package io.rotamq.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.TestBroker;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** How the admin port serves the dashboard's static files. */
class DashboardFilesTest {
    @AutoClose private static final TestBroker BROKER = TestBroker.administered();
    @AutoClose private static final HttpClient HTTP = HttpClient.newHttpClient();

    @Test
    void servesThePageWithAStrictPolicy() throws Exception {
        HttpResponse<String> page = send(request("/"));
        assertThat(page.body()).contains("<title>RotaMQ</title>");
        assertThat(page.headers().firstValue("Content-Security-Policy").orElseThrow())
                .contains("default-src 'none'", "frame-ancestors 'none'")
                .doesNotContain("unsafe");
        assertThat(send(request("/").HEAD()).statusCode()).isEqualTo(200);
    }

    @Test
    void revalidatesByEtag() throws Exception {
        String path = "/dashboard/vendor/uplot.js";
        String etag = send(request(path)).headers().firstValue("ETag").orElseThrow();
        assertThat(send(request(path).header("If-None-Match", etag)).statusCode()).isEqualTo(304);
        assertThat(send(request(path).header("If-None-Match", "\"old\"")).body()).contains("uPlot");
    }

    @Test
    void servesNothingElseFromTheClassPath() throws Exception {
        for (String name : List.of("missing.js", "lib", "lib/", "..%2Fjunit-platform.properties")) {
            assertThat(send(request("/dashboard/" + name)).statusCode()).as(name).isEqualTo(404);
        }
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(BROKER.admin().url() + path));
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
