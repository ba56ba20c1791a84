package io.rotamq.tools.bench.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Writes the numbered PUBLISH packets of one run. Immutable. */
final class PublishEncoder {
    /**
     * Payloads are successive slices of this much random data, so that stores cannot compress them.
     */
    private static final int RANDOM_BYTES = 1 << 18;

    private static final int USER_PROPERTY = 0x26;

    /** Numbers have a fixed width, so that a topic's packets have one length. */
    private static final int DIGITS = 10;

    private final int runId;
    private final Workload.Publishers publishers;
    private final Traffic traffic;
    private final boolean mqtt5;

    /** Of the user properties of a numbered message; otherwise none. */
    private final byte[][] names;

    private final int propertyBytes;
    private final byte[][] headers;
    private final byte[] random;

    PublishEncoder(int runId, Workload workload, boolean mqtt5) {
        this.runId = runId;
        this.publishers = workload.publishers();
        this.traffic = workload.traffic();
        this.mqtt5 = mqtt5;
        names =
                workload.numbered()
                        ? Stream.of("message-id", "generation", "sequence")
                                .map(name -> name.getBytes(UTF_8))
                                .toArray(byte[][]::new)
                        : new byte[0][];
        propertyBytes =
                Stream.of(names).mapToInt(name -> 1 + 2 * Short.BYTES + name.length + DIGITS).sum();
        headers = new byte[publishers.topics()][];
        Arrays.setAll(headers, topic -> header(publishers.prefix() + "/" + topic));
        random = new byte[RANDOM_BYTES + traffic.size()];
        new SplittableRandom(runId).nextBytes(random);
    }

    int maxPacketBytes() {
        return headers[headers.length - 1].length + bytesAfterTopic();
    }

    void write(ByteBuf out, int packetId, int publisher, int sequence, long sendTime) {
        out.writeBytes(headers[publishers.topicOf(publisher, sequence)]);
        if (traffic.qos() > 0) {
            out.writeShort(packetId);
        }
        if (mqtt5) {
            out.writeByte(propertyBytes);
        }
        if (mqtt5 && propertyBytes > 0) {
            int number = publishers.arrivals().numberInTopic(sequence, publishers.topicsEach());
            writeProperty(out, names[0], runId + number);
            writeProperty(out, names[1], runId);
            writeProperty(out, names[2], number);
        }
        out.writeInt(runId).writeInt(publisher).writeInt(sequence).writeLong(sendTime);
        int padding = traffic.size() - Traffic.HEADER_BYTES;
        out.writeBytes(
                random,
                (sequence * publishers.count() + publisher) * padding & RANDOM_BYTES - 1,
                padding);
    }

    private static void writeProperty(ByteBuf out, byte[] name, int value) {
        out.writeByte(USER_PROPERTY).writeShort(name.length).writeBytes(name).writeShort(DIGITS);
        for (int unit = 1_000_000_000; unit > 0; unit /= 10) {
            out.writeByte('0' + (int) (Integer.toUnsignedLong(value) / unit % 10));
        }
    }

    private int bytesAfterTopic() {
        return (traffic.qos() > 0 ? Short.BYTES : 0)
                + (mqtt5 ? 1 + propertyBytes : 0)
                + traffic.size();
    }

    private byte[] header(String topic) {
        byte[] name = topic.getBytes(UTF_8);
        ByteBuffer out = ByteBuffer.allocate(name.length + 7);
        out.put((byte) (FrameDecoder.PUBLISH | traffic.qos() << 1));
        int length = Short.BYTES + name.length + bytesAfterTopic();
        for (; length > 0x7F; length >>>= 7) {
            out.put((byte) (length | 0x80));
        }
        out.put((byte) length).putShort((short) name.length).put(name);
        return Arrays.copyOf(out.array(), out.position());
    }
}
