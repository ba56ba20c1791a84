package io.rotamq.server.security.record;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The latest change to one user, rule, certificate or ban. A removal is a record too, so that a
 * node that missed it cannot bring the entry back. Times are in milliseconds since the epoch.
 *
 * @param kind a node keeps and passes on kinds that it does not know
 * @param changedAt the version: later than that of the record which it replaces
 * @param changedBy the name of the admin token, which has no spaces; empty without one
 * @param endsAt from when the record has no effect and may be forgotten, or {@link #NEVER}
 * @param value as its kind defines it; empty for a removal
 */
public record AccessRecord(
        String kind, String name, long changedAt, String changedBy, long endsAt, String value) {
    public static final String USER = "user";
    public static final String RULE = "rule";
    public static final String CERTIFICATE = "certificate";
    public static final String BAN = "ban";
    public static final long NEVER = Long.MAX_VALUE;

    /** A total order, so that all nodes keep the same one of two changes. */
    static final Comparator<AccessRecord> OLDEST_FIRST =
            Comparator.comparingLong(AccessRecord::changedAt)
                    .thenComparing(AccessRecord::isRemoval)
                    .thenComparingLong(AccessRecord::endsAt)
                    .thenComparing(AccessRecord::value)
                    .thenComparing(AccessRecord::changedBy);

    private static final String FORMAT = "1";

    /** A fleet's records share these two strings. */
    public AccessRecord {
        kind = kind.intern();
        changedBy = changedBy.intern();
    }

    public boolean isRemoval() {
        return value.isEmpty();
    }

    /** Its key in the store and in etcd, after their prefixes. */
    String key() {
        return kind + "/" + name;
    }

    /** Its value in the store and in etcd. */
    String text() {
        return FORMAT + " " + changedAt + " " + endsAt + " " + changedBy + " " + value;
    }

    /** Null if it is damaged, or has the format of a newer release. */
    static @Nullable AccessRecord parse(String key, String text) {
        String[] names = key.split("/", 2);
        String[] fields = text.split(" ", 5);
        if (names.length != 2 || fields.length != 5 || !fields[0].equals(FORMAT)) {
            return null;
        }
        try {
            return new AccessRecord(
                    names[0],
                    names[1],
                    Long.parseLong(fields[1]),
                    fields[3],
                    Long.parseLong(fields[2]),
                    fields[4]);
        } catch (NumberFormatException e) {
            return null;
        }
    }

    /** Without the value, which may be a password's hash. */
    @Override
    public String toString() {
        return key() + "@" + changedAt;
    }
}
