package io.rotamq.cluster;

import java.nio.file.Path;

/**
 * Nodes that prove to each other who they are: both sides of a stream show a certificate. The files
 * are checked for changes before each handshake.
 *
 * @param authorities PEM file with those who sign the nodes' certificates
 * @param certificate PEM file with this node's certificate and its chain; it names the host that
 *     others connect to
 * @param privateKey PEM file with its key: PKCS#8, PKCS#1 or SEC1
 */
public record LinkTls(Path authorities, Path certificate, Path privateKey) {}
