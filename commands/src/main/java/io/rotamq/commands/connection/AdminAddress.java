package io.rotamq.commands.connection;

import io.rotamq.formats.text.Tokens;
import java.net.URI;
import java.net.URISyntaxException;

/** The address of an admin port, as a user types it. */
public final class AdminAddress {
    public static final String DEFAULT = "http://127.0.0.1:8080";

    private AdminAddress() {}

    /**
     * Returns the base URL, without a trailing slash.
     *
     * @param source the flag or variable, for the error message
     * @param secure whether an address without a scheme means https
     * @throws IllegalArgumentException with a message for the user
     */
    public static URI parse(String source, String text, boolean secure) {
        try {
            String url = asUrl(Tokens.unquote(Tokens.strip(text)), secure ? "https" : "http");
            URI uri = new URI(url.replaceFirst("/+$", ""));
            if (String.valueOf(uri.getScheme()).matches("(?i)https?")
                    && uri.getHost() != null
                    && uri.getPort() <= 65_535) {
                return uri;
            }
        } catch (URISyntaxException e) {
            // Reported as an invalid address.
        }
        throw new IllegalArgumentException(
                source + ": \"" + text + "\" is not a URL like " + DEFAULT);
    }

    /**
     * Completes {@code host:port}, {@code host}, {@code :port} and {@code port} with the defaults.
     */
    private static String asUrl(String address, String scheme) {
        if (address.contains("://")) {
            return address;
        }
        String authority =
                address.replaceFirst("/+$", "").replaceFirst("^:?(\\d+)$", "127.0.0.1:$1");
        return scheme + "://" + authority + (authority.matches(".*(:\\d+|/.*)") ? "" : ":8080");
    }

    public static boolean isSecure(URI address) {
        return "https".equalsIgnoreCase(address.getScheme());
    }
}
