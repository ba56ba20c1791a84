package io.rotamq.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A feature's routes and their OpenAPI description. */
public interface ApiModule {
    List<Route> routes();

    /**
     * The absolute name of a YAML resource with {@code paths} and {@code components}. Roles, path
     * parameters and error responses are added from the routes.
     */
    default @Nullable String openApi() {
        return null;
    }

    /** Called when the broker stops. */
    default void close() {}
}
