package io.rotamq.core.port;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A value for every {@link GroupOption}, for a plain or a durable group. Immutable. */
public final class GroupOptions {
    /** Of a plain group. */
    public static final GroupOptions DEFAULTS = of(GroupOption.Defaults::plain);

    /** Of a durable group, however it is made. */
    public static final GroupOptions DURABLE = of(GroupOption.Defaults::durable);

    private final Object[] values;
    private final RetryPolicy retry;

    /** Whether an operator has written {@code on-reject}, possibly with its default value. */
    private final boolean onRejectStated;

    private GroupOptions(Object[] values, boolean onRejectStated) {
        this.values = values;
        this.onRejectStated = onRejectStated;
        this.retry =
                new RetryPolicy(
                        get(GroupOption.ACK_TIMEOUT),
                        get(GroupOption.MAX_ATTEMPTS),
                        get(GroupOption.MAX_RETRY_DELAY),
                        get(GroupOption.DEAD_LETTER_TOPIC).orElse(null));
    }

    private static GroupOptions of(Function<GroupOption.Defaults<?>, Object> kind) {
        return new GroupOptions(
                GroupOption.ALL.stream().map(each -> kind.apply(each.defaults())).toArray(), false);
    }

    @SuppressWarnings("unchecked") // with() stores a T for a GroupOption<T>
    public <T> T get(GroupOption<T> option) {
        return (T) values[option.index()];
    }

    public <T> GroupOptions with(GroupOption<T> option, T value) {
        if (get(option).equals(value)) {
            return this;
        }
        Object[] changed = values.clone();
        changed[option.index()] = value;
        return new GroupOptions(changed, onRejectStated);
    }

    public GroupOptions withOnRejectStated(boolean stated) {
        return stated == onRejectStated ? this : new GroupOptions(values, stated);
    }

    /** Whether the operator has asked for rejected jobs to be discarded, even dead ones. */
    public boolean discardsExplicitly() {
        return onRejectStated && get(GroupOption.ON_REJECT) == GroupSettings.OnReject.DISCARD;
    }

    public GroupOptions with(RetryPolicy policy) {
        return with(GroupOption.ACK_TIMEOUT, policy.ackTimeout())
                .with(GroupOption.MAX_ATTEMPTS, policy.maximumAttempts())
                .with(GroupOption.MAX_RETRY_DELAY, policy.maximumDelay())
                .with(GroupOption.DEAD_LETTER_TOPIC, Optional.ofNullable(policy.deadLetterTopic()));
    }

    public boolean isDefault(GroupOption<?> option) {
        return get(option).equals(option.defaultValue());
    }

    public RetryPolicy retry() {
        return retry;
    }

    /**
     * Whether a durable group gives up a job that has failed so often and for so long. While every
     * job fails, {@code retry-for} gives up none, which would only break the order of their keys.
     *
     * @param othersSucceed whether another job has succeeded since its previous attempt
     */
    public boolean givesUp(int failures, long failingMillis, boolean othersSucceed) {
        long retryFor = get(GroupOption.RETRY_FOR);
        return retry.isExhausted(failures)
                && (retryFor == 0 || (othersSucceed && failingMillis >= retryFor));
    }

    /** Milliseconds until the next attempt after so many rejections or timeouts. */
    public long backOff(int failures) {
        return retry.backOff(get(GroupOption.RETRY_DELAY), failures);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GroupOptions that
                && Arrays.equals(values, that.values)
                && discardsExplicitly() == that.discardsExplicitly();
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(values);
    }

    @Override
    public String toString() {
        return GroupOption.ALL.stream()
                .filter(option -> !isDefault(option))
                .map(option -> option.key() + "=" + get(option))
                .collect(Collectors.joining(", ", "{", "}"));
    }
}
