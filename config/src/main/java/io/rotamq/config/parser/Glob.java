package io.rotamq.config.parser;

/**
 * A name pattern in which {@code *} matches zero or more characters and all else is literal.
 * Matching is O(name length × pattern length).
 */
public record Glob(String pattern) {

    /** Matches everything. */
    public static final Glob ANY = new Glob("*");

    public boolean matches(String name) {
        int p = 0;
        int n = 0;
        int star = -1; // the last * seen
        int resume = 0; // the position in the name to backtrack to
        while (n < name.length()) {
            if (p < pattern.length() && pattern.charAt(p) == '*') {
                star = p++;
                resume = n;
            } else if (p < pattern.length() && pattern.charAt(p) == name.charAt(n)) {
                p++;
                n++;
            } else if (star >= 0) {
                p = star + 1;
                n = ++resume;
            } else {
                return false;
            }
        }
        while (p < pattern.length() && pattern.charAt(p) == '*') {
            p++;
        }
        return p == pattern.length();
    }
}
