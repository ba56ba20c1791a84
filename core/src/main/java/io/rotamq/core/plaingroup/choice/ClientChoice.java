package io.rotamq.core.plaingroup.choice;

import io.rotamq.core.port.RoutingKey;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The type and key that a worker has chosen for a plain group. Every later worker carries a copy,
 * so the choice is stored, announced and migrated with the workers, and lasts as long as they do.
 *
 * @param key null if the operator's applies
 * @param chosenAt in epoch milliseconds; if workers carry different choices, the latest holds
 */
public record ClientChoice(
        ChosenType type, @Nullable RoutingKey key, long chosenAt, String clientId) {

    /** A total order, so that all nodes agree. */
    static final Comparator<ClientChoice> BY_AGE =
            Comparator.comparingLong(ClientChoice::chosenAt).thenComparing(ClientChoice::toString);

    /** Reads what {@link #toString} wrote; null for anything else. */
    public static @Nullable ClientChoice parse(String text) {
        // No MQTT string contains NUL.
        String[] fields = text.split("\0", -1);
        ChosenType type = fields.length < 4 ? null : ChosenType.parse(fields[0]);
        return type == null || !fields[2].matches("[0-9]{1,18}")
                ? null
                : new ClientChoice(
                        type,
                        RoutingKeyText.parse(fields[1]),
                        Long.parseLong(fields[2]),
                        fields[3]);
    }

    @Override
    public String toString() {
        String keyText = key == null ? "" : RoutingKeyText.of(key);
        return String.join("\0", type.label(), keyText, Long.toString(chosenAt), clientId);
    }
}
