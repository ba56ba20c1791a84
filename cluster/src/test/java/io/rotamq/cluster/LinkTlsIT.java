package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rotamq.core.cluster.Frames;
import io.rotamq.core.cluster.RecordingListener;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that prove who they are. */
class LinkTlsIT {
    @TempDir private static Path files;
    private static LinkTls ours;
    private static LinkTls theirs;

    private final Nodes nodes = new Nodes(1 << 20, 1);
    private final RecordingListener atA = new RecordingListener();
    private final RecordingListener atB = new RecordingListener();

    @BeforeAll
    static void makeCertificates() {
        ours = certificate("ours");
        theirs = certificate("theirs");
    }

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    @Test
    void speaksWithANodeThatItsAuthoritySigned() {
        GrpcLink a = join(ours, ours);
        await().until(() -> atA.news().contains("b up 1") && atB.news().contains("a up 1"));
        a.send("b", Frames.numbered("secret"));
        await().until(() -> atB.hasText("secret"));
    }

    @Test
    void refusesANodeThatAnotherAuthoritySigned() {
        join(ours, theirs);
        assertNeitherIsUp();
        assertThat(failures("a", "b")).contains("certi");
    }

    @Test
    void refusesANodeThatShowsNone() {
        join(ours, null);
        assertNeitherIsUp();
    }

    /** It would speak with this node; but this node does not speak with it. */
    @Test
    void refusesANodeThatTrustsItAndIsNotTrusted() {
        LinkTls stranger =
                new LinkTls(ours.authorities(), theirs.certificate(), theirs.privateKey());
        join(ours, stranger);
        assertNeitherIsUp();
    }

    @Test
    void saysAtOnceThatItsFilesAreUnusable() {
        LinkTls none =
                new LinkTls(files.resolve("none.pem"), ours.certificate(), ours.privateKey());
        assertThatThrownBy(() -> GrpcLink.open(nodes.settings("test", "x", 1, none)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("none.pem");
    }

    private GrpcLink join(@Nullable LinkTls ofA, @Nullable LinkTls ofB) {
        GrpcLink a = nodes.open("a", nodes.settings("test", "a", 1, ofA));
        GrpcLink b = nodes.open("b", nodes.settings("test", "b", 1, ofB));
        a.listen(atA);
        b.listen(atB);
        a.connect("b", 1, nodes.address("a", "b"));
        b.connect("a", 1, nodes.address("b", "a"));
        return a;
    }

    private void assertNeitherIsUp() {
        await().until(() ->
                nodes.status("a", "b").events().failures() >= 2
                        && nodes.status("b", "a").events().failures() >= 2);
        assertThat(atA.news()).isEmpty();
        assertThat(atB.news()).isEmpty();
        assertThat(nodes.status("a", "b").receiving()).isFalse();
        assertThat(nodes.status("b", "a").receiving()).isFalse();
    }

    private String failures(String node, String peer) {
        return String.valueOf(nodes.status(node, peer).lastFailure());
    }

    /** A certificate that signs itself, so that it is its own authority. */
    private static LinkTls certificate(String name) {
        Pem pem = Pem.make(files, name);
        return new LinkTls(pem.certificate(), pem.certificate(), pem.key());
    }
}
