package io.rotamq.config.settings;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * How the admin port is protected.
 *
 * @param tokensFile null if requests need no token
 * @param tls null for plain HTTP
 */
public record AdminAccess(@Nullable Path tokensFile, @Nullable TlsSettings tls) {
    public static final AdminAccess NONE = new AdminAccess(null, null);
}
