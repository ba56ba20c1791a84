package io.rotamq.core.plaingroup.choice;

import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.mqtt.UserProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the user properties of a SUBSCRIBE ask of its groups, plain or durable. */
public sealed interface ChoiceRequest {
    String TYPE = "subscription-type";
    String KEY = "subscription-key";

    /** The key goes into the record of every worker, in the store and in the registry. */
    int MAX_KEY_LENGTH = 256;

    /** The client takes the group as it is. */
    record None() implements ChoiceRequest {}

    record Invalid(String reason) implements ChoiceRequest {}

    /**
     * A valid request.
     *
     * @param key null for any
     */
    record Asked(ChosenType type, @Nullable RoutingKey key) implements ChoiceRequest {
        public boolean isMetBy(GroupSettings settings) {
            return isTypeMetBy(settings) && (key == null || key.equals(settings.choice().key()));
        }

        public boolean isTypeMetBy(GroupSettings settings) {
            return type.isMetBy(settings.choice().strategy());
        }
    }

    /** A key without a type asks for {@code key_shared}. */
    static ChoiceRequest of(List<UserProperty> properties) {
        List<String> types = values(properties, TYPE);
        List<String> keys = values(properties, KEY);
        if (types.isEmpty() && keys.isEmpty()) {
            return new None();
        }
        if (types.size() > 1 || keys.size() > 1) {
            return new Invalid((types.size() > 1 ? TYPE : KEY) + " has several values");
        }
        ChosenType type =
                types.isEmpty() ? ChosenType.KEY_SHARED : ChosenType.parse(types.getFirst());
        if (type == null) {
            return new Invalid(TYPE + " must be exclusive, shared, failover or key_shared");
        }
        return keys.isEmpty() ? new Asked(type, null) : withKey(type, keys.getFirst());
    }

    private static ChoiceRequest withKey(ChosenType type, String text) {
        if (text.length() > MAX_KEY_LENGTH) {
            return new Invalid(KEY + " is longer than " + MAX_KEY_LENGTH + " characters");
        }
        RoutingKey key = RoutingKeyText.parse(text);
        if (key == null) {
            return new Invalid(KEY + " must be one of " + RoutingKeyText.ALLOWED);
        }
        return type == ChosenType.KEY_SHARED
                ? new Asked(type, key)
                : new Invalid(KEY + " needs the type key_shared, not " + type.label());
    }

    private static List<String> values(List<UserProperty> properties, String name) {
        return properties.stream()
                .filter(property -> property.name().equals(name))
                .map(UserProperty::value)
                .distinct()
                .toList();
    }
}
