package io.rotamq.core.cluster;

import io.rotamq.core.cluster.link.ForwardedMessage;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.TopicName;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Frames for tests: any there can be, by a seed. They are made from what their records declare, so
 * that a new kind is among them as soon as there is one.
 */
public final class Frames {
    private static final String LETTERS = "abc/$+# 09äß中\uD83D\uDE80";

    private final RandomGenerator random;
    private final int size;

    /**
     * @param size how many elements a list may have, and bytes a payload
     */
    public Frames(RandomGenerator random, int size) {
        this.random = random;
        this.size = size;
    }

    /** All kinds of frames. */
    public static List<Class<?>> kinds() {
        return List.of(Frame.class.getPermittedSubclasses());
    }

    /** A frame of any kind. */
    public Frame any() {
        List<Class<?>> kinds = kinds();
        return of(kinds.get(random.nextInt(kinds.size())));
    }

    /** A frame of that kind. */
    public Frame of(Class<?> kind) {
        return (Frame) value(kind);
    }

    /** A small one, which can be told from others by its text. */
    public static Frame numbered(String text) {
        return new Frame.KeyLockQuery(text, 0);
    }

    /** The text of such a one; of another what it is. */
    public static String text(Frame frame) {
        return frame instanceof Frame.KeyLockQuery query ? query.group() : describe(frame);
    }

    /** A message with a payload of so many bytes for a worker of a group. */
    public static Frame directed(long id, int payload) {
        Publish publish =
                new Publish(
                        TopicName.of("factory/line7/sensor/temperature"),
                        new byte[payload],
                        1,
                        false,
                        false,
                        0,
                        -1,
                        Publish.NO_PROPERTIES);
        return new Frame.Directed(
                id,
                "$share/workers/factory/+/sensor/#",
                "worker-17",
                4711,
                3,
                false,
                false,
                new ForwardedMessage(
                        publish,
                        "device-123456",
                        0x1234_5678_9abc_def0L,
                        ForwardedMessage.FOREVER));
    }

    private Object value(Type type) {
        if (type instanceof ParameterizedType list) {
            return list(list.getActualTypeArguments()[0]);
        }
        Class<?> raw = (Class<?>) type;
        if (raw == long.class) {
            return random.nextLong() >> random.nextInt(Long.SIZE);
        } else if (raw == int.class) {
            return random.nextInt() >> random.nextInt(Integer.SIZE);
        } else if (raw == boolean.class) {
            return random.nextBoolean();
        } else if (raw == String.class) {
            return text();
        } else if (raw == byte[].class) {
            return bytes();
        } else if (raw == Publish.class) {
            return publish();
        } else if (raw == ForwardedMessage.class) {
            long remaining =
                    random.nextBoolean() ? ForwardedMessage.FOREVER : random.nextLong(1L << 40);
            return new ForwardedMessage(publish(), text(), random.nextLong(), remaining);
        } else if (raw.isEnum()) {
            return raw.getEnumConstants()[random.nextInt(raw.getEnumConstants().length)];
        }
        return record(raw);
    }

    private Object record(Class<?> type) {
        RecordComponent[] components = type.getRecordComponents();
        Object[] values = Arrays.stream(components).map(c -> value(c.getGenericType())).toArray();
        Class<?>[] types =
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        try {
            return type.getDeclaredConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    private List<Object> list(Type element) {
        List<Object> list = new ArrayList<>();
        for (int i = random.nextInt(size + 1); i > 0; i--) {
            list.add(value(element));
        }
        return list;
    }

    private String text() {
        int[] points = LETTERS.codePoints().toArray();
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(12); i > 0; i--) {
            text.appendCodePoint(points[random.nextInt(points.length)]);
        }
        return text.toString();
    }

    private byte[] bytes() {
        byte[] bytes = new byte[random.nextInt(size + 1)];
        random.nextBytes(bytes);
        return bytes;
    }

    private Publish publish() {
        byte[] topic = ("t/" + text()).replaceAll("[+#]", "x").getBytes(StandardCharsets.UTF_8);
        return new Publish(
                TopicName.of(new String(topic, StandardCharsets.UTF_8)),
                bytes(),
                random.nextInt(3),
                random.nextBoolean(),
                false,
                0,
                random.nextBoolean() ? -1 : random.nextLong(1L << Integer.SIZE),
                random.nextBoolean() ? Publish.NO_PROPERTIES : bytes());
    }

    /** Everything in it, so that two can be compared: arrays compare by their bytes. */
    public static String describe(Object value) {
        return switch (value) {
            case byte[] bytes -> HexFormat.of().formatHex(bytes);
            case List<?> list -> list.stream().map(Frames::describe).toList().toString();
            case Record record -> describe(record);
            default -> value.toString();
        };
    }

    private static String describe(Record record) {
        List<String> parts = new ArrayList<>();
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            try {
                component.getAccessor().setAccessible(true);
                parts.add(describe(component.getAccessor().invoke(record)));
            } catch (ReflectiveOperationException e) {
                throw new LinkageError(e.getMessage(), e);
            }
        }
        return record.getClass().getSimpleName() + parts;
    }
}
