package io.rotamq.core.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.DeliveryRate;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings.OnReject;
import io.rotamq.core.port.GroupSettings.UnmatchedKeys;
import io.rotamq.core.port.OptionType;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A stream's definition as an entry of the store.
 *
 * @param deleted the stream is gone, but its logs may not be yet
 */
public record CatalogRecord(StreamDefinition stream, boolean deleted) {
    private static final String PREFIX = "streams/";
    private static final int VERSION = 1;

    /** With a slot map, which an earlier release would skip, and then look in the wrong slots. */
    private static final int MAPPED_VERSION = 2;

    /** With a JSON key, so that an earlier release calls it newer, and not damaged. */
    private static final int JSON_KEY_VERSION = 3;

    /** With a group that is changing or has changed, which no release may ignore. */
    private static final int CHANGE_VERSION = 5;

    /** With changes of which an earlier release would follow only one, and lose jobs. */
    private static final int SEVERAL_CHANGES_VERSION = 6;

    private static final String BACKLOG = "plain-backlog";

    /** Marks a group or a stream whose {@link FormerDefaults} are what an operator has written. */
    private static final String MEANT = "as-written";

    /** The options that have their own places in the format. */
    private static final List<String> FIXED =
            List.of(
                    "ack-timeout",
                    "max-attempts",
                    "max-retry-delay",
                    "dead-letter-topic",
                    "retry-delay",
                    "on-reject",
                    "unmatched-keys");

    private static final List<GroupOption<?>> EXTENSIONS =
            GroupOption.OF_DURABLE_GROUPS.stream()
                    .filter(option -> !FIXED.contains(option.key()))
                    .toList();

    public void put(Batch out) {
        out.put(Store.Kind.META)
                .utf8(PREFIX + stream.id())
                .value()
                .u8(version())
                .u8(deleted ? 1 : 0)
                .u64(stream.id());
        text(out, stream.name()).u32(stream.topics().size());
        stream.topics().forEach(filter -> text(out, filter.toString()));
        out.u32(stream.partitions());
        switch (stream.key()) {
            case RoutingKey.ClientId() -> out.u8('c');
            case RoutingKey.Topic() -> out.u8('t');
            case RoutingKey.TopicLevel(int level) -> out.u8('l').u32(level);
            case RoutingKey.UserProperty(String name) -> text(out.u8('p'), name);
            case RoutingKey.Json(String field) -> text(out.u8('j'), field);
        }
        Retention retention = stream.retention();
        out.u64(retention.maxAge()).u64(retention.maxBytes()).u64(retention.maxMessages());
        out.u8(retention.untilAcknowledged() ? 1 : 0)
                .u8(stream.clientSubscriptions() ? 1 : 0)
                .u32(stream.groups().size());
        stream.groups().forEach(each -> put(out, each));
        stream.groups().forEach(each -> putExtensions(out, each));
        FormerDefaults.idsWith(stream).forEach(id -> text(text(out.u64(id), MEANT), ""));
        for (Map<String, String> fields :
                List.of(stream.gate().encode(), stream.slots().encode())) {
            fields.forEach((name, value) -> text(text(out.u64(stream.id()), name), value));
        }
        out.end();
    }

    private int version() {
        if (stream.hasSeveralChanges()) {
            return SEVERAL_CHANGES_VERSION;
        }
        if (stream.groups().stream().anyMatch(each -> !ChangeFields.of(each).isEmpty())) {
            return CHANGE_VERSION;
        }
        if (stream.key() instanceof RoutingKey.Json) {
            return JSON_KEY_VERSION;
        }
        return stream.slots().places().isEmpty() ? VERSION : MAPPED_VERSION;
    }

    private static void put(Batch out, GroupDefinition group) {
        RetryPolicy retry = group.retry();
        text(out.u64(group.id()), group.share());
        text(out, group.filter().toString());
        text(out, group.type().name());
        text(out, group.start().toString());
        out.u64(retry.ackTimeout()).u32(retry.maximumAttempts()).u64(retry.maximumDelay());
        text(out, Objects.toString(retry.deadLetterTopic(), ""));
        out.u64(group.get(GroupOption.RETRY_DELAY));
        text(out, group.get(GroupOption.ON_REJECT).name());
        text(out, group.get(GroupOption.UNMATCHED_KEYS).name());
        out.u8(group.paused() ? 1 : 0);
    }

    /**
     * Options that the first format lacks follow it as identifier, name and value, unless they have
     * the default of a plain group. A reader skips those that it does not know.
     */
    private static void putExtensions(Batch out, GroupDefinition group) {
        if (group.backlog() != GroupDefinition.Backlog.NONE) {
            text(text(out.u64(group.id()), BACKLOG), group.backlog().name());
        }
        ChangeFields.of(group)
                .forEach(
                        field -> text(text(out.u64(group.id()), field.getKey()), field.getValue()));
        for (GroupOption<?> option : EXTENSIONS) {
            if (!group.options().isDefault(option)) {
                Object value = group.get(option);
                text(out.u64(group.id()), option.key());
                text(
                        out,
                        Objects.toString(
                                value instanceof Optional<?> topic ? topic.orElse(null) : value,
                                ""));
            }
        }
    }

    /** An identifier is that of the stream or of one of its groups. */
    private static StreamDefinition withExtensions(
            StreamDefinition base, ByteBuffer in, boolean asStored) {
        StreamDefinition stream = base;
        Set<Long> meant = new HashSet<>();
        while (in.hasRemaining()) {
            long id = in.getLong();
            String name = text(in);
            String value = text(in);
            if (name.equals(MEANT)) {
                meant.add(id);
                continue;
            }
            GroupDefinition group = stream.group(id).orElse(null);
            if (group != null) {
                stream = stream.with(extended(group, name, value));
            }
            if (id == stream.id()) {
                stream = stream.with(stream.gate().decode(name, value));
                stream = stream.with(stream.slots().decode(name, value));
            }
        }
        return asStored ? stream : FormerDefaults.replace(stream, meant);
    }

    private static GroupDefinition extended(GroupDefinition group, String name, String value) {
        if (name.equals(BACKLOG)) {
            return group.withBacklog(GroupDefinition.Backlog.valueOf(value));
        }
        return EXTENSIONS.stream()
                .filter(option -> option.key().equals(name))
                .findFirst()
                .map(option -> group.withOptions(with(group.options(), option, value)))
                .orElseGet(() -> ChangeFields.apply(group, name, value));
    }

    @SuppressWarnings("unchecked") // each case gives the type's own T
    private static <T> GroupOptions with(GroupOptions options, GroupOption<T> option, String text) {
        OptionType<?> type = option.type();
        Object value =
                switch (type) {
                    case OptionType.Flag _ -> Boolean.valueOf(text);
                    case OptionType.Count _ -> Integer.valueOf(text);
                    case OptionType.Bytes _, OptionType.Millis _, OptionType.MillisOrForever _ ->
                            Long.valueOf(text);
                    case OptionType.Rate _ -> DeliveryRate.decode(text);
                    case OptionType.OneOf<?> choice -> Enum.valueOf(choice.constants(), text);
                    case OptionType.Topic _ -> Optional.ofNullable(topic(text));
                    case OptionType.Key _, OptionType.Auto<?> _ ->
                            throw new IllegalArgumentException(
                                    "no subscription has " + option.key());
                };
        return options.with(option, (T) value);
    }

    /** The value that {@link #put} stores. */
    public byte[] encode() {
        Batch batch = new Batch();
        put(batch);
        List<byte[]> values = new ArrayList<>();
        batch.forEach(
                new Batch.Visitor() {
                    @Override
                    public void put(
                            Store.Kind kind,
                            byte[] array,
                            int key,
                            int keyLength,
                            int value,
                            int length) {
                        values.add(Arrays.copyOfRange(array, value, value + length));
                    }

                    @Override
                    public void delete(Store.Kind kind, byte[] array, int key, int keyLength) {}

                    @Override
                    public void deleteRange(
                            Store.Kind kind,
                            byte[] array,
                            int from,
                            int fromLength,
                            int to,
                            int toLength) {}
                });
        return values.getFirst();
    }

    /** The reverse of {@link #encode}; fails like {@link #read}. */
    public static CatalogRecord decode(byte[] value) {
        return read(PREFIX.getBytes(UTF_8), value).orElseThrow();
    }

    /** The same with the {@link FormerDefaults} that it has, to tell what an upgrade changes. */
    public static CatalogRecord decodeAsStored(byte[] value) {
        return read(PREFIX.getBytes(UTF_8), value, true).orElseThrow();
    }

    public static Batch erase(StreamDefinition stream) {
        return new Batch().delete(Store.Kind.META).utf8(PREFIX + stream.id()).end();
    }

    /**
     * Reads an entry of the kind META; empty if it is not a stream.
     *
     * @throws StoreException if it is damaged or of a newer format
     */
    public static Optional<CatalogRecord> read(byte[] key, byte[] value) {
        return read(key, value, false);
    }

    private static Optional<CatalogRecord> read(byte[] key, byte[] value, boolean asStored) {
        String name = new String(key, UTF_8);
        if (!name.startsWith(PREFIX)) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(value);
        try {
            byte version = in.get();
            if (version < VERSION || version > SEVERAL_CHANGES_VERSION) {
                throw new StoreException(
                        "the entry "
                                + name
                                + " has a newer format: start the version that wrote it");
            }
            boolean deleted = flag(in);
            return Optional.of(
                    new CatalogRecord(
                            withExtensions(
                                    new StreamDefinition(
                                            in.getLong(),
                                            text(in),
                                            list(in, CatalogRecord::filter),
                                            in.getInt(),
                                            key(in),
                                            new Retention(
                                                    in.getLong(),
                                                    in.getLong(),
                                                    in.getLong(),
                                                    flag(in)),
                                            flag(in),
                                            list(in, CatalogRecord::group),
                                            GateOptions.NONE,
                                            SlotMap.NONE),
                                    in,
                                    asStored),
                            deleted));
        } catch (BufferUnderflowException
                | IndexOutOfBoundsException
                | IllegalArgumentException e) {
            throw new StoreException("the entry " + name + " is damaged", e);
        }
    }

    private static GroupDefinition group(ByteBuffer in) {
        return new GroupDefinition(
                in.getLong(),
                text(in),
                filter(in),
                GroupType.valueOf(text(in)),
                Position.parse(text(in)).orElseThrow(IllegalArgumentException::new),
                GroupOptions.DEFAULTS
                        .with(
                                new RetryPolicy(
                                        in.getLong(), in.getInt(), in.getLong(), topic(text(in))))
                        .with(GroupOption.RETRY_DELAY, in.getLong())
                        .with(GroupOption.ON_REJECT, OnReject.valueOf(text(in)))
                        .with(GroupOption.UNMATCHED_KEYS, UnmatchedKeys.valueOf(text(in))),
                flag(in));
    }

    private static RoutingKey key(ByteBuffer in) {
        return switch (in.get()) {
            case 'c' -> RoutingKey.BY_CLIENT_ID;
            case 't' -> RoutingKey.BY_TOPIC;
            case 'l' -> new RoutingKey.TopicLevel(in.getInt());
            case 'p' -> new RoutingKey.UserProperty(text(in));
            case 'j' -> new RoutingKey.Json(text(in));
            default -> throw new IllegalArgumentException("unknown key rule");
        };
    }

    private static <T> List<T> list(ByteBuffer in, Function<ByteBuffer, T> item) {
        List<T> items = new ArrayList<>();
        for (int n = in.getInt(); n > 0; n--) {
            items.add(item.apply(in));
        }
        return items;
    }

    private static TopicFilter filter(ByteBuffer in) {
        return Optional.ofNullable(TopicFilter.parse(text(in)))
                .orElseThrow(IllegalArgumentException::new);
    }

    private static @Nullable TopicName topic(String text) {
        return text.isEmpty() ? null : TopicName.of(text);
    }

    private static boolean flag(ByteBuffer in) {
        return in.get() != 0;
    }

    private static Batch text(Batch out, String text) {
        byte[] bytes = text.getBytes(UTF_8);
        return out.u32(bytes.length).bytes(bytes);
    }

    private static String text(ByteBuffer in) {
        int length = in.getInt();
        String text = new String(in.array(), in.arrayOffset() + in.position(), length, UTF_8);
        in.position(in.position() + length);
        return text;
    }
}
