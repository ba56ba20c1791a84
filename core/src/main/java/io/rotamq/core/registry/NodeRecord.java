package io.rotamq.core.registry;

/**
 * A node's registration.
 *
 * @param incarnation identifies this process of the node; increases with each start
 * @param address where peers reach it, as {@code host:port}
 * @param protocol its version of the link protocol
 * @param software version of the broker, for operators
 * @param adopter the node that runs this one in place of its dead process; otherwise empty
 */
public record NodeRecord(
        long incarnation, String address, int protocol, String software, String adopter) {
    public NodeRecord(long incarnation, String address, int protocol, String software) {
        this(incarnation, address, protocol, software, "");
    }

    /** Whether it only hands over a dead process's state, and serves no clients. */
    public boolean isAdopted() {
        return !adopter.isEmpty();
    }

    public static NodeRecord parse(String text) {
        RecordFields fields = RecordFields.parse(text);
        return new NodeRecord(
                fields.number("incarnation", 0),
                fields.text("address", ""),
                (int) fields.number("protocol", 1),
                fields.text("software", "?"),
                fields.text("adopter", ""));
    }

    @Override
    public String toString() {
        RecordFields fields =
                new RecordFields()
                        .with("incarnation", incarnation)
                        .with("address", address)
                        .with("protocol", protocol)
                        .with("software", software);
        return (isAdopted() ? fields.with("adopter", adopter) : fields).toString();
    }
}
