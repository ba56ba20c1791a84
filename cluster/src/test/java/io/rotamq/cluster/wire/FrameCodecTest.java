package io.rotamq.cluster.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.core.cluster.Frames;
import io.rotamq.core.cluster.link.Frame;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FrameCodecTest {
    /** Some of each kind, by a seed: made once, and kept in a file since. */
    private static List<Frame> samples() {
        List<Frame> samples = new ArrayList<>();
        for (Class<?> kind : Frames.kinds()) {
            for (int i = 0; i < 3; i++) {
                Random random = new Random(kind.getSimpleName().hashCode() + i);
                samples.add(new Frames(random, 1 + i).of(kind));
            }
        }
        return samples;
    }

    @Test
    void readsWhatItWrote() throws Exception {
        for (int seed = 0; seed < 5_000; seed++) {
            Frame frame = new Frames(new Random(seed), 6).any();
            assertThat(Frames.describe(decode(encode(frame))))
                    .as("seed %d", seed)
                    .isEqualTo(Frames.describe(frame));
        }
    }

    @Test
    void readsWhatItWroteOfEveryKind() throws Exception {
        for (Frame frame : samples()) {
            assertThat(Frames.describe(decode(encode(frame)))).isEqualTo(Frames.describe(frame));
        }
    }

    @Test
    void readsManyFramesOfABatch() throws Exception {
        WireWriter out = new WireWriter(16);
        List<String> written = new ArrayList<>();
        Frames frames = new Frames(new Random(3), 40);
        for (int i = 0; i < 500; i++) {
            Frame frame = frames.any();
            written.add(Frames.describe(frame));
            FrameEncoder.write(frame, out);
        }
        WireReader in = new WireReader(out.take());
        List<String> read = new ArrayList<>();
        while (in.hasNext()) {
            read.add(Frames.describe(FrameDecoder.read(in.next(), in)));
        }
        assertThat(read).isEqualTo(written);
        assertThat(out.size()).isZero();
    }

    /**
     * The bytes of version 2. A line that differs means that nodes of two releases do not
     * understand each other: then the version of the link has to rise, and the old form stays
     * readable.
     */
    @Test
    void writesTheBytesOfVersionTwo() throws Exception {
        List<String> golden = golden();
        Set<String> kinds =
                golden.stream().map(l -> l.split(" ", 3)[0]).collect(Collectors.toSet());
        assertThat(kinds)
                .containsExactlyInAnyOrderElementsOf(
                        Frames.kinds().stream().map(Class::getSimpleName).toList());
        for (String line : golden) {
            String[] parts = line.split(" ", 3);
            Frame frame = decode(HexFormat.of().parseHex(parts[1]));
            assertThat(Frames.describe(frame)).isEqualTo(parts[2]);
            assertThat(HexFormat.of().formatHex(encode(frame))).isEqualTo(parts[1]);
        }
        assertThat(Hello.VERSION).isEqualTo(2);
    }

    private static List<String> golden() throws IOException {
        try (InputStream in = FrameCodecTest.class.getResourceAsStream("/frames-v2.txt")) {
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            return text.lines().filter(line -> !line.startsWith("#")).toList();
        }
    }

    /** Prints the lines of the file: those that are missing belong there. */
    public static void main(String[] args) {
        for (Frame frame : samples()) {
            System.out.println(
                    frame.getClass().getSimpleName()
                            + " "
                            + HexFormat.of().formatHex(encode(frame))
                            + " "
                            + Frames.describe(frame));
        }
    }

    @Test
    void skipsWhatItDoesNotKnow() throws Exception {
        WireWriter out = new WireWriter(64);
        out.begin(200).text("from the future").finish();
        FrameEncoder.write(new Frame.KeyReleased("g", 5), out);
        WireReader in = new WireReader(out.take());
        assertThat(FrameDecoder.read(in.next(), in)).isNull();
        assertThat(FrameDecoder.read(in.next(), in)).isEqualTo(new Frame.KeyReleased("g", 5));
        assertThat(in.hasNext()).isFalse();
    }

    @Test
    void refusesEveryBeginningOfAFrameAndEveryByteTooMany() {
        for (Frame frame : samples()) {
            byte[] whole = encode(frame);
            for (int length = 1; length < whole.length; length++) {
                byte[] part = Arrays.copyOf(whole, length);
                if (length >= Integer.BYTES) {
                    setLength(part, length - Integer.BYTES);
                }
                assertBad(part);
            }
            byte[] more = Arrays.copyOf(whole, whole.length + 1);
            setLength(more, more.length - Integer.BYTES);
            assertBad(more);
        }
    }

    private static void setLength(byte[] frame, int length) {
        ByteBuffer.wrap(frame).putInt(length);
    }

    private static void assertBad(byte[] bytes) {
        assertThatThrownBy(() -> decode(bytes)).isInstanceOf(BadFrameException.class);
    }

    @Test
    void throwsNothingButTheOneExceptionWhateverComes() {
        Random random = new Random(11);
        int good = 0;
        for (int i = 0; i < 50_000; i++) {
            byte[] bytes = i % 2 == 0 ? mutated(random) : noise(random);
            try {
                decode(bytes);
                good++;
            } catch (BadFrameException e) {
                assertThat(e.reason()).isNotEmpty();
            }
        }
        assertThat(good).isPositive();
    }

    private static byte[] mutated(Random random) {
        byte[] bytes = encode(new Frames(random, 4).any());
        for (int i = random.nextInt(4); i >= 0; i--) {
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
        }
        return bytes;
    }

    private static byte[] noise(Random random) {
        byte[] bytes = new byte[WireWriter.HEADER + random.nextInt(60)];
        random.nextBytes(bytes);
        setLength(bytes, bytes.length - Integer.BYTES);
        bytes[Integer.BYTES] = (byte) (FrameType.NON_SHARED + random.nextInt(20));
        return bytes;
    }

    /** A length in a frame is believed only when so much is there. */
    @Test
    void takesNoMemoryForLengthsThatAreMadeUp() {
        for (int type = FrameType.NON_SHARED; type <= FrameType.MOVED; type++) {
            for (int at = WireWriter.HEADER; at < 20; at++) {
                byte[] bytes = new byte[40];
                setLength(bytes, bytes.length - Integer.BYTES);
                bytes[Integer.BYTES] = (byte) type;
                // Two thousand million, at every place where a length may stand.
                byte[] huge = {-1, -1, -1, -1, 7};
                System.arraycopy(huge, 0, bytes, at, huge.length);
                long before = allocated();
                try {
                    decode(bytes);
                } catch (BadFrameException e) {
                    assertThat(e.reason()).isNotEmpty();
                }
                assertThat(allocated() - before).isLessThan(1 << 20);
            }
        }
    }

    private static long allocated() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return ((com.sun.management.ThreadMXBean) threads).getCurrentThreadAllocatedBytes();
    }

    @Test
    void weighsAboutWhatItWrites() {
        for (int seed = 0; seed < 2000; seed++) {
            Frame frame = new Frames(new Random(seed), 30).any();
            long weight = FrameSize.of(frame);
            int bytes = encode(frame).length;
            // Longer texts have more bytes than letters.
            assertThat(weight).as("seed %d", seed).isGreaterThan(bytes / 3);
            assertThat(FrameSize.of(frame)).isEqualTo(weight);
        }
        assertThat(FrameSize.of(Frames.directed(1, 10_000))).isBetween(10_000L, 10_300L);
    }

    @Test
    void greetsAndIsUnderstoodByANewerNode() throws Exception {
        Hello hello = new Hello(1, 3, "c", "a", 5, "b", -7);
        assertThat(Hello.decode(hello.encode())).isEqualTo(hello);
        byte[] longer = Arrays.copyOf(hello.encode(), 200);
        setLength(longer, longer.length - Integer.BYTES);
        assertThat(Hello.decode(longer)).isEqualTo(hello);
        assertThatThrownBy(() -> Hello.decode(new byte[100])).isInstanceOf(BadFrameException.class);
        assertThatThrownBy(() -> Hello.decode(new byte[0])).isInstanceOf(BadFrameException.class);
    }

    @Test
    void greetsNodesOfOtherVersionsAsLongAsOneIsCommon() {
        Hello mine = new Hello(1, 1, "c", "a", 5, "b", 6);
        assertThat(objection(mine, new Hello(1, 9, "c", "b", 6, "a", 5))).isNull();
        assertThat(objection(mine, new Hello(2, 9, "c", "b", 6, "a", 5))).contains("versions");
        assertThat(objection(mine, new Hello(1, 1, "d", "b", 6, "a", 5))).contains("cluster");
        assertThat(objection(mine, new Hello(1, 1, "c", "b", 6, "a", 4))).contains("looks for");
        assertThat(objection(mine, new Hello(1, 1, "c", "b", 5, "a", 5))).contains("process 5");
        assertThat(objection(mine, new Hello(1, 1, "c", "x", 6, "a", 5))).contains("node x");
    }

    private static @Nullable String objection(Hello mine, Hello other) {
        return mine.mismatch(other, "b", 6);
    }

    private static byte[] encode(Frame frame) {
        WireWriter out = new WireWriter(16);
        FrameEncoder.write(frame, out);
        return out.take();
    }

    private static Frame decode(byte[] bytes) throws BadFrameException {
        WireReader in = new WireReader(bytes);
        Frame frame = FrameDecoder.read(in.next(), in);
        if (frame == null || in.hasNext()) {
            throw new BadFrameException("of no known type, or more than one");
        }
        return frame;
    }
}
