package io.rotamq.cluster;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Mutual TLS between nodes. The files are checked for changes before each handshake.
 *
 * @param authorities PEM file with the CA certificates that sign the nodes' certificates
 * @param certificate PEM file with this node's certificate chain; it must name the host that peers
 *     connect to
 * @param privateKey PEM file with its key: PKCS#8, PKCS#1 or SEC1
 * @param password null if the key is not encrypted
 */
public record LinkTls(
        Path authorities, Path certificate, Path privateKey, @Nullable String password) {
    public LinkTls(Path authorities, Path certificate, Path privateKey) {
        this(authorities, certificate, privateKey, null);
    }

    /** Omits the password, because records are logged. */
    @Override
    public String toString() {
        return "LinkTls[certificate=" + certificate + "]";
    }
}
