package io.rotamq.config.settings;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * How the admin port is protected.
 *
 * @param tokensFile null for none, which keeps the port on loopback
 * @param tls null for plain HTTP
 */
public record AdminAccess(@Nullable Path tokensFile, @Nullable TlsSettings tls) {
    public static final AdminAccess NONE = new AdminAccess(null, null);
}
