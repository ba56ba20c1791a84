package io.rotamq.cluster;

import java.nio.file.Path;

/**
 * Mutual TLS between nodes. The files are checked for changes before each handshake.
 *
 * @param authorities PEM file with the CA certificates that sign the nodes' certificates
 * @param certificate PEM file with this node's certificate chain; it must name the host that peers
 *     connect to
 * @param privateKey PEM file with its key: PKCS#8, PKCS#1 or SEC1
 */
public record LinkTls(Path authorities, Path certificate, Path privateKey) {}
