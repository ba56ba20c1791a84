package io.rotamq.core.cluster.registry;

/**
 * A node's registration.
 *
 * @param incarnation identifies this process of the node; increases with each start
 * @param address where peers reach it, as {@code host:port}
 * @param protocol its version of the link protocol
 * @param software version of the broker, for operators
 * @param adopter the node that runs this one in place of its dead process; otherwise empty
 * @param featureLevel which options, records and frames it understands; 0 if it announces none
 */
public record NodeRecord(
        long incarnation,
        String address,
        int protocol,
        String software,
        String adopter,
        int featureLevel) {

    /** The feature level of this release. What a level adds is used once all nodes have it. */
    public static final int FEATURE_LEVEL = 6;

    /** That of the previous release, the oldest that a running cluster may mix with. */
    private static final int OLDEST_PEER_LEVEL = 5;

    /** Whether it only hands over a dead process's state, and serves no clients. */
    public boolean isAdopted() {
        return !adopter.isEmpty();
    }

    /** Whether its release is so old that it would misread what this one sends and stores. */
    public boolean isTooOld() {
        return featureLevel < OLDEST_PEER_LEVEL;
    }

    public static NodeRecord parse(String text) {
        RecordFields fields = RecordFields.parse(text);
        return new NodeRecord(
                fields.number("incarnation", 0),
                fields.text("address", ""),
                (int) fields.number("protocol", 1),
                fields.text("software", "?"),
                fields.text("adopter", ""),
                (int) fields.number("features", 0));
    }

    @Override
    public String toString() {
        RecordFields fields =
                new RecordFields()
                        .with("incarnation", incarnation)
                        .with("address", address)
                        .with("protocol", protocol)
                        .with("software", software);
        if (featureLevel > 0) {
            fields = fields.with("features", featureLevel);
        }
        return (isAdopted() ? fields.with("adopter", adopter) : fields).toString();
    }
}
