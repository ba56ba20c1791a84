package io.rotamq.server.security.ban;

import io.rotamq.server.net.AddressRange;
import java.util.Comparator;
import java.util.List;

/**
 * The latest change to the ban of one subject. A lifted ban is one that has ended. Times are in
 * milliseconds since the epoch.
 *
 * @param value of an address, as {@link AddressRange} writes it
 * @param until {@link #FOREVER} if it lasts until it is lifted
 */
record Ban(String kind, String value, String reason, long changedAt, long until) {
    static final String CLIENT_ID = "client-id";
    static final String USER = "user";
    static final String ADDRESS = "address";
    static final List<String> KINDS = List.of(CLIENT_ID, USER, ADDRESS);
    static final long FOREVER = Long.MAX_VALUE;

    /** A total order, so that all nodes keep the same one of two changes. */
    static final Comparator<Ban> OLDEST_FIRST =
            Comparator.comparingLong(Ban::changedAt)
                    .thenComparingLong(Ban::until)
                    .thenComparing(Ban::reason)
                    .thenComparing(Ban::kind)
                    .thenComparing(Ban::value);

    static String key(String kind, String value) {
        return kind + " " + value;
    }

    String key() {
        return key(kind, value);
    }
}
