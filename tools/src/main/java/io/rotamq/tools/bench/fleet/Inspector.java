package io.rotamq.tools.bench.fleet;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.BitSet;

/** The client that sends the commands and reads the statuses; connected only while it does. */
final class Inspector extends Service {
    private final String statusPrefix;
    private final BitSet notOnline = new BitSet();
    private Task task = Task.SEND_COMMANDS;
    private int nextToAsk;

    private enum Task {
        SEND_COMMANDS,
        READ_ALL_STATUSES,
        READ_MISSING_STATUSES
    }

    Inspector(Fleet fleet) {
        super(fleet, "inspector", true);
        statusPrefix = fleet.settings.statusTopic(fleet.settings.clientId(""));
    }

    /** Connects, and sends one command to each device under a new ledger. */
    void sendCommands() {
        FleetSettings settings = fleet.settings;
        fleet.commands = new Ledger();
        for (int device = 0; device < settings.devices(); device++) {
            String id = settings.clientId(Integer.toString(device));
            outbox.add(fleet.commands, settings.commandTopic(id, "check").getBytes(UTF_8), 0);
        }
        task = Task.SEND_COMMANDS;
        restartAt(0);
    }

    /** Reads all retained statuses from the node or, if that is down, from the next one. */
    void readStatuses(int node) {
        notOnline.set(0, fleet.settings.devices());
        task = Task.READ_ALL_STATUSES;
        restartAt(node);
    }

    /** Asks for the missing statuses singly, because a broker may drop some of so many. */
    void readMissingStatuses() {
        task = Task.READ_MISSING_STATUSES;
        nextToAsk = 0;
        restartAt(nextNode());
    }

    /** The devices whose status has not been seen to be {@code online}. */
    BitSet notOnline() {
        return notOnline;
    }

    @Override
    void onAccepted(boolean sessionPresent) {
        ready();
        if (task == Task.READ_ALL_STATUSES) {
            subscribe("+");
        } else {
            onSubscribed();
        }
    }

    @Override
    void onSubscribed() {
        int device = notOnline.nextSetBit(nextToAsk);
        if (task == Task.READ_MISSING_STATUSES && device >= 0) {
            nextToAsk = device + 1;
            subscribe(fleet.settings.clientId(Integer.toString(device)));
        }
    }

    @Override
    void onMessage(ByteBuffer payload, int topicOffset, int topicBytes, boolean retained) {
        int device =
                device(
                        new String(
                                payload.array(),
                                payload.arrayOffset() + topicOffset,
                                topicBytes,
                                UTF_8));
        if (device < 0 || device >= fleet.settings.devices()) {
            return; // of an earlier and larger fleet
        }
        if (!payload.equals(ByteBuffer.wrap(Device.ONLINE))) {
            notOnline.set(device);
        } else if (retained) {
            notOnline.clear(device);
        }
    }

    private void subscribe(String level) {
        fleet.packets.subscribe(SUBSCRIBE_ID, fleet.settings.statusTopic(level).getBytes(UTF_8), 0);
    }

    private int device(String topic) {
        try {
            return topic.startsWith(statusPrefix)
                    ? Integer.parseInt(topic, statusPrefix.length(), topic.length(), 10)
                    : -1;
        } catch (NumberFormatException _) {
            return -1;
        }
    }
}
