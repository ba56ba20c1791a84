package io.rotamq.cluster.supervisor;

import io.rotamq.cluster.tls.ReloadingKeyMaterial;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** Asks a member's peer port for its versions. Unlike the client port, it needs no quorum. */
record PeerPort(SupervisorSettings.Tls tls, InetSocketAddress address) {
    private static final Pattern CLUSTER = Pattern.compile("\"etcdcluster\":\"3\\.(\\d{1,3})");
    private static final int LONGEST_ANSWER = 4096;

    /**
     * The 5 of a cluster that runs as 3.5, which admits no older member; empty if the members have
     * not agreed on it yet.
     *
     * @throws IOException if the member does not answer
     */
    OptionalInt clusterMinor() throws IOException {
        int timeout = (int) Connections.TIMEOUT.toMillis();
        try (Socket socket = context().getSocketFactory().createSocket()) {
            socket.connect(address, timeout);
            socket.setSoTimeout(timeout);
            socket.getOutputStream()
                    .write("GET /version HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            Matcher minor = CLUSTER.matcher(answer(socket.getInputStream()));
            return minor.find()
                    ? OptionalInt.of(Integer.parseInt(minor.group(1)))
                    : OptionalInt.empty();
        } catch (GeneralSecurityException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Ends with the JSON object, because etcd often leaves the connection open. */
    private static String answer(InputStream in) throws IOException {
        StringBuilder text = new StringBuilder();
        int next = in.read();
        if (next < 0) {
            throw new IOException("etcd closed the connection");
        }
        while (next >= 0 && next != '}' && text.length() < LONGEST_ANSWER) {
            text.append((char) next);
            next = in.read();
        }
        return text.toString();
    }

    private SSLContext context() throws IOException, GeneralSecurityException {
        ReloadingKeyMaterial material =
                new ReloadingKeyMaterial(tls.ca(), tls.certificate(), tls.key());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                new KeyManager[] {material.keys()}, new TrustManager[] {material.trust()}, null);
        return context;
    }
}
