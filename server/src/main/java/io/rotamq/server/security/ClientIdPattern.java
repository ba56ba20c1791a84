package io.rotamq.server.security;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The pattern of {@code security.client-id}. A user name is inserted as literal text, so a {@code
 * *} in it widens nothing.
 *
 * @param parts the text between the pattern's stars
 */
record ClientIdPattern(List<String> parts) {
    static ClientIdPattern of(String pattern) {
        return new ClientIdPattern(List.of(pattern.split("\\*", -1)));
    }

    boolean matches(String clientId, @Nullable String user) {
        int position = 0;
        for (int i = 0; i < parts.size(); i++) {
            String part = parts.get(i);
            if (part.contains("%u")) {
                if (user == null || user.isEmpty()) {
                    return false;
                }
                part = part.replace("%u", user);
            }
            boolean last = i == parts.size() - 1;
            int at = last ? clientId.length() - part.length() : clientId.indexOf(part, position);
            if (at < position || (i == 0 && at != 0) || !clientId.startsWith(part, at)) {
                return false;
            }
            position = at + part.length();
        }
        return true;
    }

    @Override
    public String toString() {
        return String.join("*", parts);
    }
}
