package io.rotamq.commands.connection;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One saved connection.
 *
 * @param options by the names of the flags that they stand for, without the dashes
 */
public record SavedContext(String name, Map<String, String> options) {
    public static final String ADMIN = "admin";
    public static final String BROKER = "broker";

    /** Empty if it has none. */
    public List<String> addresses(String option) {
        String text = options.getOrDefault(option, "").strip();
        return text.isEmpty() ? List.of() : List.of(text.split("\\s*,\\s*"));
    }

    /**
     * Empty if it has none.
     *
     * @throws IllegalArgumentException if the file has been edited to hold something else
     */
    public List<URI> adminPorts() {
        return addresses(ADMIN).stream()
                .map(each -> AdminAddress.parse("the context " + name, each, false))
                .toList();
    }

    /** One of its admin ports that is typed without a scheme gets the saved one. */
    public URI asSaved(URI address, String typed) {
        return adminPorts().stream()
                .filter(saved -> saved.getAuthority().equals(address.getAuthority()))
                .filter(_ -> !typed.contains("://"))
                .findFirst()
                .orElse(address);
    }

    public @Nullable Path file(String option) {
        String text = options.get(option);
        return text == null ? null : Path.of(text);
    }
}
