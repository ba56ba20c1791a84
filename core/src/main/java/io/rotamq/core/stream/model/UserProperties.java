package io.rotamq.core.stream.model;

import io.rotamq.mqtt.UserProperty;
import java.util.List;

/**
 * Kept so that released modules still link.
 *
 * @deprecated use {@link io.rotamq.mqtt.UserProperties}
 */
@Deprecated
public final class UserProperties {
    private UserProperties() {}

    public static byte[] append(byte[] properties, String... namesAndValues) {
        return io.rotamq.mqtt.UserProperties.append(properties, namesAndValues);
    }

    public static List<UserProperty> decode(byte[] properties) {
        return io.rotamq.mqtt.UserProperties.decode(properties);
    }
}
