package io.rotamq.core.store;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Kind;

/**
 * A queued or in-flight delivery of a durable session.
 *
 * @param sequence orders the deliveries of a session
 * @param message the message's id
 * @param group the group that dispatched it, as {@code $share/...}; empty for a non-shared
 *     subscription
 * @param packetId 0 unless it may have been sent
 */
public record DeliveryRecord(
        long session,
        long sequence,
        long message,
        Options options,
        String group,
        Stage stage,
        int packetId) {
    private static final int VERSION = 1;

    private static final Stage[] STAGES = Stage.values();

    /** The delivery's progress. The ordinals are stored, so the order must never change. */
    public enum Stage {
        /** Queued. At QoS 1 it may have been sent just before a crash, or by an older version. */
        QUEUED,
        /** A PUBLISH may have been sent. */
        PUBLISHED,
        /** PUBREC was received. */
        RELEASED
    }

    /**
     * The subscription options that apply to the delivery.
     *
     * @param qos the granted QoS, which may exceed the message's
     * @param replayed whether it is a retained message for a new subscription
     */
    public record Options(
            int qos,
            boolean noLocal,
            boolean retainAsPublished,
            boolean replayed,
            int[] identifiers,
            long[] generations) {
        void write(Batch batch) {
            batch.u8(qos | (noLocal ? 4 : 0) | (retainAsPublished ? 8 : 0) | (replayed ? 16 : 0));
            batch.varint(identifiers.length);
            for (int identifier : identifiers) {
                batch.varint(identifier);
            }
            batch.varint(generations.length);
            for (long generation : generations) {
                batch.varint(generation);
            }
        }

        static Options read(RecordReader in) {
            int flags = in.u8();
            int[] identifiers = new int[in.count()];
            for (int i = 0; i < identifiers.length; i++) {
                identifiers[i] = (int) in.varint();
            }
            long[] generations = new long[in.count()];
            for (int i = 0; i < generations.length; i++) {
                generations[i] = in.varint();
            }
            return new Options(
                    flags & 3,
                    (flags & 4) != 0,
                    (flags & 8) != 0,
                    (flags & 16) != 0,
                    identifiers,
                    generations);
        }
    }

    @SuppressWarnings("EnumOrdinal") // its order is part of the format
    public void put(Batch batch) {
        batch.put(Kind.DELIVERY).u64(session).u64(sequence).value().u8(VERSION);
        batch.varint(message);
        options.write(batch);
        RecordFields.text(batch, group);
        batch.u8(stage.ordinal()).u16(packetId).end();
    }

    public static void delete(Batch batch, long session, long sequence) {
        batch.delete(Kind.DELIVERY).u64(session).u64(sequence).end();
    }

    public static DeliveryRecord read(byte[] key, byte[] value) {
        RecordReader name = RecordReader.key(Kind.DELIVERY, key);
        long session = name.u64();
        long sequence = name.u64();
        RecordReader in = RecordReader.value(Kind.DELIVERY, value, VERSION);
        long message = in.varint();
        Options options = Options.read(in);
        String group = in.text();
        int stage = in.u8();
        if (stage >= STAGES.length) {
            throw in.damaged();
        }
        int packetId = in.u16();
        in.end();
        return new DeliveryRecord(
                session, sequence, message, options, group, STAGES[stage], packetId);
    }
}
