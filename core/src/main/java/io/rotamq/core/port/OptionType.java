package io.rotamq.core.port;

import io.rotamq.mqtt.topic.TopicName;
import java.util.Optional;

/** The type and range of a {@link GroupOption}. The server gives each its syntax. */
public sealed interface OptionType<T> {
    /** The value of a {@link MillisOrForever} that never ends. */
    long FOREVER = Long.MAX_VALUE;

    /** The type of the values other than {@code auto}. */
    default OptionType<?> withoutAuto() {
        return this instanceof Auto<?> auto ? auto.otherwise() : this;
    }

    record Flag() implements OptionType<Boolean> {}

    record Count(int minimum, int maximum) implements OptionType<Integer> {}

    record Bytes(long minimum, long maximum) implements OptionType<Long> {}

    /** A duration from zero. */
    record Millis(long maximum) implements OptionType<Long> {}

    /** A duration from zero, or {@link #FOREVER}. */
    record MillisOrForever(long maximum) implements OptionType<Long> {}

    record Rate() implements OptionType<DeliveryRate> {}

    record OneOf<E extends Enum<E>>(Class<E> constants) implements OptionType<E> {}

    /** A value of another type, or {@code auto}, which starts from {@code standard}. */
    record Auto<T>(OptionType<T> otherwise, T standard) implements OptionType<OrAuto<T>> {}

    record Topic() implements OptionType<Optional<TopicName>> {}

    record Key() implements OptionType<RoutingKey> {}
}
