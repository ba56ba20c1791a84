package io.rotamq.server.security.ban;

import io.rotamq.server.listener.AddressRange;
import io.rotamq.server.security.record.AccessRecord;
import io.rotamq.server.security.record.AccessRecords;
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

    /** A total order, so that all nodes list bans alike. */
    static final Comparator<Ban> OLDEST_FIRST =
            Comparator.comparingLong(Ban::changedAt)
                    .thenComparingLong(Ban::until)
                    .thenComparing(Ban::reason)
                    .thenComparing(Ban::kind)
                    .thenComparing(Ban::value);

    static String key(String kind, String value) {
        return kind + " " + value;
    }

    static Ban of(AccessRecord record) {
        String[] subject = record.name().split(" ", 2);
        String[] fields = record.value().split(" ", 2);
        return new Ban(
                subject[0], subject[1], fields[1], record.changedAt(), Long.parseLong(fields[0]));
    }

    String key() {
        return key(kind, value);
    }

    /** {@code by} is empty if it is not known. */
    AccessRecord toRecord(String by) {
        return new AccessRecord(
                AccessRecord.BAN,
                AccessRecords.asStored(key()),
                changedAt,
                by,
                Math.max(until, changedAt),
                AccessRecords.asStored(until + " " + reason));
    }
}
