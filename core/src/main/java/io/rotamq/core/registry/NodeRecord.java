package io.rotamq.core.registry;

/**
 * A node that is there.
 *
 * @param incarnation tells its processes apart; rises with each start
 * @param address where peers reach it, as {@code host:port}
 * @param protocol version of the frames that it speaks
 * @param software version of the broker, for operators
 */
public record NodeRecord(long incarnation, String address, int protocol, String software) {
    public static NodeRecord parse(String text) {
        Facts facts = Facts.parse(text);
        return new NodeRecord(
                facts.number("incarnation", 0),
                facts.text("address", ""),
                (int) facts.number("protocol", 1),
                facts.text("software", "?"));
    }

    @Override
    public String toString() {
        return new Facts()
                .with("incarnation", incarnation)
                .with("address", address)
                .with("protocol", protocol)
                .with("software", software)
                .toString();
    }
}
