package io.rotamq.core.session.presence;

import io.rotamq.core.cluster.registry.RecordFields;
import io.rotamq.core.cluster.registry.Registry;

/**
 * The registry's record of a connection whose {@code disconnected} event is still to be published.
 *
 * @param base added to the revision that created the record, it gives the connection's number
 * @param number 0, unless the record was written back and so has another revision
 */
record PresenceRecord(Holder holder, long base, ConnectionEvent event, long number) {

    /** Followed by the client identifier. */
    static final String PREFIX = "p\0";

    /** The key of the base of new records. A registry that has lost it gets a higher one. */
    static final String BASE_KEY = "p";

    /**
     * Who will publish the events.
     *
     * @param serial tells apart the records that one process writes
     */
    record Holder(String node, long incarnation, long serial) {}

    static PresenceRecord parse(Registry.Entry entry) {
        RecordFields fields = RecordFields.parse(entry.value());
        return new PresenceRecord(
                new Holder(
                        fields.text("holder", ""),
                        fields.number("incarnation", 0),
                        fields.number("serial", 0)),
                fields.number("base", 0),
                ConnectionEvent.read(entry.key().substring(PREFIX.length()), fields),
                fields.number("number", 0));
    }

    /** The connection's number, if the registry created the record at that revision. */
    long numberAt(long created) {
        return number == 0 ? base + created : number;
    }

    String key() {
        return PREFIX + event.clientId();
    }

    String encode() {
        RecordFields fields =
                new RecordFields()
                        .with("holder", holder.node())
                        .with("incarnation", holder.incarnation())
                        .with("serial", holder.serial())
                        .with("base", base);
        return event.writeTo(number == 0 ? fields : fields.with("number", number)).toString();
    }
}
