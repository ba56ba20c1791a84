package io.rotamq.worker.gate;

import io.rotamq.worker.event.Event;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * CRC-32C digests of a device's first commits (its opening) and its latest ones, kept to tell
 * duplicates from conflicts and to notice a reboot. Fields are only ever appended: those that a
 * stored history lacks read as zero, which means unknown. After a reboot, the former checkpoint and
 * history follow.
 */
final class History {
    private static final int DEPTH = 16;
    private static final int OPENING_DEPTH = 4;

    private static final int GENERATION = 0;

    /** The first sequence number of the current run of consecutive commits. */
    private static final int RUN_START = GENERATION + Long.BYTES;

    private static final int LATEST_DIGESTS = RUN_START + Long.BYTES;
    private static final int OPENING_START = LATEST_DIGESTS + DEPTH * Integer.BYTES;
    private static final int OPENING_SIZE = OPENING_START + Long.BYTES;
    private static final int OPENING_DIGESTS = OPENING_SIZE + 1;

    /** A reboot is suspected until the checkpoint reaches this sequence number. */
    private static final int SUSPECT_UNTIL = OPENING_DIGESTS + OPENING_DEPTH * Integer.BYTES;

    private static final int REBOOTS = SUSPECT_UNTIL + Long.BYTES;
    private static final int SIZE = REBOOTS + Integer.BYTES;

    private ByteBuffer bytes;

    History(byte[] stored) {
        bytes = ByteBuffer.wrap(Arrays.copyOf(stored, Math.max(SIZE, stored.length)));
    }

    long generation() {
        return bytes.getLong(GENERATION);
    }

    /** The generations that the gate has started by itself. */
    int reboots() {
        return bytes.getInt(REBOOTS);
    }

    /** Starts a run of consecutive commits. */
    void restart(long generation, long first) {
        if (generation != generation()) {
            bytes = ByteBuffer.allocate(SIZE).putLong(GENERATION, generation);
        }
        bytes.putLong(RUN_START, first);
    }

    /** Starts a generation at a record that {@link #contradictsOpening}. */
    void reboot(Event event, long next) {
        byte[] former = Arrays.copyOf(bytes.array(), SIZE);
        int reboots = reboots() + 1;
        bytes = ByteBuffer.allocate(2 * SIZE + Long.BYTES).put(former).putLong(next).put(former);
        // Earlier records of the opening were the same as before the reboot.
        bytes.put(OPENING_SIZE, (byte) openingIndex(event))
                .putLong(RUN_START, event.sequence())
                .putLong(SUSPECT_UNTIL, 0)
                .putInt(REBOOTS, reboots);
    }

    /** Notes a conflict; false if a reboot was suspected already. */
    boolean suspectReboot(long next) {
        if (suspectsReboot(next)) {
            return false;
        }
        bytes.putLong(SUSPECT_UNTIL, next + DEPTH);
        return true;
    }

    private boolean suspectsReboot(long next) {
        return next < bytes.getLong(SUSPECT_UNTIL);
    }

    void add(Event event) {
        int digest = event.message().digest();
        bytes.putInt(latestSlot(event), digest);
        int size = bytes.get(OPENING_SIZE);
        if (size == 0 && event.sequence() == bytes.getLong(RUN_START)) {
            bytes.putLong(OPENING_START, event.sequence());
        }
        if (size < OPENING_DEPTH && openingIndex(event) == size) {
            bytes.putInt(openingSlot(event), digest).put(OPENING_SIZE, (byte) (size + 1));
        }
    }

    /** Classifies a record that precedes the checkpoint {@code next}. */
    Outcome classify(Event event, long next) {
        if (event.generation() != generation()) {
            return Outcome.STALE;
        }
        int slot = slot(event, next);
        if (slot < 0 ? suspectsReboot(next) : bytes.getInt(slot) != event.message().digest()) {
            return Outcome.CONFLICT;
        }
        return event.sequence() < bytes.getLong(RUN_START) ? Outcome.STALE : Outcome.DUPLICATE;
    }

    /** Whether one of the device's first records had this number and another payload. */
    boolean contradictsOpening(Event event) {
        return isInOpening(event) && bytes.getInt(openingSlot(event)) != event.message().digest();
    }

    /** Whether a record with this number was committed before the last reboot. */
    boolean wasUsedBeforeReboot(Event event) {
        return reboots() > 0 && event.sequence() < bytes.getLong(SIZE);
    }

    /** Whether that record is known to have had this payload. */
    boolean isCopyFromBeforeReboot(Event event) {
        if (!wasUsedBeforeReboot(event)) {
            return false;
        }
        History former =
                new History(Arrays.copyOfRange(bytes.array(), SIZE + Long.BYTES, bytes.capacity()));
        int slot = former.slot(event, bytes.getLong(SIZE));
        return slot >= 0 && former.bytes.getInt(slot) == event.message().digest();
    }

    byte[] toBytes() {
        return bytes.array();
    }

    /** Where the digest of the commit with this sequence number is, or -1. */
    private int slot(Event event, long next) {
        if (event.sequence() >= Math.max(bytes.getLong(RUN_START), next - DEPTH)) {
            return latestSlot(event);
        }
        return isInOpening(event) ? openingSlot(event) : -1;
    }

    private boolean isInOpening(Event event) {
        return openingIndex(event) >= 0 && openingIndex(event) < bytes.get(OPENING_SIZE);
    }

    private long openingIndex(Event event) {
        return event.sequence() - bytes.getLong(OPENING_START);
    }

    private int openingSlot(Event event) {
        return OPENING_DIGESTS + (int) openingIndex(event) * Integer.BYTES;
    }

    private static int latestSlot(Event event) {
        return LATEST_DIGESTS + (int) (event.sequence() % DEPTH) * Integer.BYTES;
    }
}
