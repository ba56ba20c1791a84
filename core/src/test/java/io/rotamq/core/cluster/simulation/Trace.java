package io.rotamq.core.cluster.simulation;

import io.rotamq.core.cluster.link.ForwardedMessage;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.store.EarlierOwners;
import io.rotamq.core.store.MessageRecord;
import io.rotamq.core.store.PageTransfer;
import io.rotamq.core.store.SessionSnapshot;
import io.rotamq.core.store.SnapshotItems;
import io.rotamq.mqtt.Connack;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.Disconnect;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.Puback;
import io.rotamq.mqtt.Pubcomp;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.Pubrec;
import io.rotamq.mqtt.Pubrel;
import io.rotamq.mqtt.Suback;
import io.rotamq.mqtt.Subscribe;
import io.rotamq.mqtt.Unsubscribe;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Packets and frames as a reader of a failure wants them. */
final class Trace {
    private Trace() {}

    static String of(Packet packet) {
        return switch (packet) {
            case Connect connect ->
                    "CONNECT"
                            + (connect.cleanStart() ? " clean" : "")
                            + (connect.will() == null ? "" : " with will");
            case Connack connack ->
                    "CONNACK "
                            + (connack.reasonCode().isError()
                                    ? connack.reasonCode()
                                    : connack.sessionPresent() ? "present" : "new");
            case Publish publish ->
                    "PUBLISH "
                            + Messages.number(publish)
                            + "/"
                            + publish.qos()
                            + "/"
                            + publish.packetId()
                            + (publish.dup() ? "!" : "")
                            + " "
                            + publish.topic();
            case Puback(var id, var code, var _) -> "PUBACK " + id + error(code.isError());
            case Pubrec(var id, var code, var _) -> "PUBREC " + id + error(code.isError());
            case Pubrel(var id, var _, var _) -> "PUBREL " + id;
            case Pubcomp(var id, var _, var _) -> "PUBCOMP " + id;
            case Subscribe subscribe -> "SUBSCRIBE " + subscribe.requests().getFirst().filter();
            case Unsubscribe unsubscribe -> "UNSUBSCRIBE " + unsubscribe.filters();
            case Suback suback -> "SUBACK " + suback.reasonCodes();
            case Disconnect disconnect -> "DISCONNECT " + disconnect.reasonCode();
            default -> packet.getClass().getSimpleName();
        };
    }

    private static String error(boolean error) {
        return error ? " refused" : "";
    }

    static String of(Frame frame) {
        return switch (frame) {
            case Frame.NonShared(var id, var message) ->
                    "Plain " + id + " (" + Messages.number(message.publish()) + ")";
            case Frame.Directed directed ->
                    "Directed %d (%d) to %s, view %d"
                            .formatted(
                                    directed.id(),
                                    Messages.number(directed.message().publish()),
                                    directed.worker(),
                                    directed.view());
            case Frame.Retained(var _, var message, var version) ->
                    "Retained (" + Messages.number(message.publish()) + ") " + version;
            case Frame.Session(var id, var willDue, var items, var last) ->
                    "Session %d%s%s".formatted(id, of(items, last), willDue ? ", will due" : "");
            case Frame.KeyQueueMessage(var id, var group, var _, var place, var _, var message) ->
                    "Lane %d (%d) of %s, %s"
                            .formatted(id, Messages.number(message.publish()), group, place);
            case Frame.KeyLockReport(var group, var round, var _, var held, var _) ->
                    "LanesHeld %d of %s: %s"
                            .formatted(
                                    round,
                                    group,
                                    held.stream().map(ForwardedMessage::identity).toList());
            case Frame.Handover(var id, var client, var items, var last) ->
                    "Handover %d%s".formatted(id, last ? of(items, true) : " of " + client);
            default -> frame.toString();
        };
    }

    /** A snapshot: its messages by number, with the rank of those that are held. */
    private static String of(List<SnapshotItems.Item> items, boolean last) {
        SessionSnapshot snapshot = last && !items.isEmpty() ? SessionSnapshot.read(items) : null;
        if (snapshot == null) {
            return ", " + items.size() + " items";
        }
        EarlierOwners waiting = snapshot.history().waiting();
        Map<Long, String> messages = new HashMap<>();
        for (MessageRecord each : snapshot.messages()) {
            Integer rank = waiting.ranks().get(each.identity());
            messages.put(
                    each.id(),
                    Messages.number(each.content().publish()) + (rank == null ? "" : "^" + rank));
        }
        PageTransfer pages = snapshot.pages();
        return " of %s, %s, %s%s: %s"
                .formatted(
                        snapshot.session().clientId(),
                        snapshot.isMessagesOnly()
                                ? snapshot.session().migrationState()
                                : waiting.sources().size() + " earlier owners",
                        snapshot.forwarding(),
                        pages == null ? "" : ", " + pages.type() + " after " + pages.ahead(),
                        snapshot.deliveries().stream()
                                .map(each -> messages.get(each.message()))
                                .toList());
    }

    static String of(Registry.Change change) {
        String key = change.key().replace('\0', '/');
        if (!(change instanceof Registry.Change.Written(var entry))) {
            return key + " removed";
        }
        return key
                + " "
                + entry.value()
                        .replaceAll("(serial|replaced\\S*|will|will-(?!payload)\\w+)=\\S* ?", "");
    }
}
