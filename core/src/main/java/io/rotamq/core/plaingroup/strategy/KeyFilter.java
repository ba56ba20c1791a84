package io.rotamq.core.plaingroup.strategy;

import java.util.List;

/**
 * The routing keys that a worker of a {@code key_shared} group accepts: those that match one of its
 * globs, in which {@code *} matches any number of characters and {@code ?} exactly one. Immutable.
 */
public final class KeyFilter {
    /** For a worker that sets no key filter. */
    public static final KeyFilter ALL_KEYS = new KeyFilter(List.of());

    private final List<String> globs;

    private KeyFilter(List<String> globs) {
        this.globs = globs;
    }

    /** Accepts the keys that match any of the globs, or all keys if there are none. */
    public static KeyFilter of(List<String> globs) {
        return globs.isEmpty() || globs.contains("*")
                ? ALL_KEYS
                : new KeyFilter(List.copyOf(globs));
    }

    /** Empty if all keys are accepted. */
    public List<String> globs() {
        return globs;
    }

    /** Its estimated size in bytes. */
    public int size() {
        int size = 0;
        for (String glob : globs) {
            size += 64 + 2 * glob.length();
        }
        return size;
    }

    boolean acceptsAllKeys() {
        return globs.isEmpty();
    }

    public boolean matches(String key) {
        if (globs.isEmpty()) {
            return true;
        }
        for (String glob : globs) {
            if (matches(glob, key)) {
                return true;
            }
        }
        return false;
    }

    /** Whether some key is accepted by both. */
    public boolean overlaps(KeyFilter other) {
        return globs.isEmpty()
                || other.globs.isEmpty()
                || globs.stream()
                        .anyMatch(own -> other.globs.stream().anyMatch(each -> overlap(own, each)));
    }

    private static boolean overlap(String first, String second) {
        int[] a = first.codePoints().toArray();
        int[] b = second.codePoints().toArray();
        // Whether some text matches both a from i on and b from j on; below is that for i + 1.
        boolean[] below = new boolean[b.length + 1];
        for (int i = a.length; i >= 0; i--) {
            boolean[] row = new boolean[b.length + 1];
            for (int j = b.length; j >= 0; j--) {
                if ((i < a.length && a[i] == '*') || (j < b.length && b[j] == '*')) {
                    row[j] = below[j] || (j < b.length && row[j + 1]);
                } else if (i < a.length && j < b.length) {
                    row[j] = (a[i] == b[j] || a[i] == '?' || b[j] == '?') && below[j + 1];
                } else {
                    row[j] = i == a.length && j == b.length;
                }
            }
            below = row;
        }
        return below[0];
    }

    /** Backtracks only to the latest star, since going back to an earlier one cannot help. */
    private static boolean matches(String glob, String key) {
        int at = 0;
        int i = 0;
        int star = -1;
        int resumed = 0;
        while (at < key.length()) {
            if (i < glob.length() && glob.charAt(i) == '*') {
                star = i++;
                resumed = at;
            } else if (i < glob.length() && glob.charAt(i) == '?') {
                i++;
                at = nextIndex(key, at);
            } else if (i < glob.length() && glob.charAt(i) == key.charAt(at)) {
                i++;
                at++;
            } else if (star >= 0) {
                i = star + 1;
                resumed = nextIndex(key, resumed);
                at = resumed;
            } else {
                return false;
            }
        }
        while (i < glob.length() && glob.charAt(i) == '*') {
            i++;
        }
        return i == glob.length();
    }

    /** The index after one character, which may be two UTF-16 units. */
    private static int nextIndex(String key, int at) {
        return at + Character.charCount(key.codePointAt(at));
    }

    @Override
    public String toString() {
        return globs.isEmpty() ? "*" : String.join(", ", globs);
    }
}
