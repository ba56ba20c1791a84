package io.rotamq.server.cluster.digest;

import java.util.Locale;

/** What each node reads from a file of its own, although all nodes must agree on it. */
public enum SharedFile {
    TOKENS("admin tokens", "admin.tokens-file"),
    USERS("users", "security.users-file"),
    ACCESS_RULES("access rules", "security.acl"),
    JWT_KEYS("JWT keys", "security.jwt.jwks-file"),
    REVOCATIONS("revocations", "security.crl-file"),
    CLIENT_CA("CA certificates for clients", "tls.client-ca"),
    CLUSTER_CA("CA certificates for nodes", "cluster.link.ca");

    private final String content;
    private final String setting;

    SharedFile(String content, String setting) {
        this.content = content;
        this.setting = setting;
    }

    /** Its name between the nodes, in the API and in the metrics. */
    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String content() {
        return content;
    }

    String setting() {
        return setting;
    }
}
