package io.rotamq.formats.text;

import java.util.Optional;

/** The names that a user added at runtime may have. */
public final class UserNames {
    private static final int MAX_LENGTH = 256;

    private UserNames() {}

    /** Why that cannot be a user's name. */
    public static Optional<String> problem(String name) {
        if (name.isEmpty() || name.length() > MAX_LENGTH) {
            return Optional.of("a name has 1 to " + MAX_LENGTH + " characters");
        }
        if (name.codePoints().anyMatch(UserNames::isInvisible)) {
            return Optional.of("a name has no control or invisible characters");
        }
        return name.equals(Tokens.strip(name))
                ? Optional.empty()
                : Optional.of("a name neither begins nor ends with a space");
    }

    private static boolean isInvisible(int codePoint) {
        int type = Character.getType(codePoint);
        return type == Character.CONTROL || type == Character.FORMAT || type == Character.SURROGATE;
    }
}
