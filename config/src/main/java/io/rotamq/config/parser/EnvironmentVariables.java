package io.rotamq.config.parser;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Settings from the environment: {@code ROTAMQ_MQTT_PORT} sets {@code mqtt.port}. An unknown
 * variable with the prefix is an error, so that a misspelling is noticed. Exempt are those of the
 * launcher and the commands, and those that Kubernetes sets for a Service whose name begins with
 * {@code rotamq}.
 */
public final class EnvironmentVariables {
    static final String PREFIX = "ROTAMQ_";

    private static final List<String> LAUNCHER_VARIABLES =
            List.of("ROTAMQ_HOME", "ROTAMQ_JAVA_HOME", "ROTAMQ_JAVA_OPTS");

    private static final List<String> COMMAND_VARIABLES =
            List.of("ROTAMQ_ADMIN", "ROTAMQ_TOKEN", "ROTAMQ_CONTEXT");

    /**
     * Matched with the value: a Service {@code rotamq-mqtt} defines {@code ROTAMQ_MQTT_PORT} as a
     * URL, while a number there is the setting.
     */
    private static final Pattern SERVICE_LINK =
            Pattern.compile(
                    "\\w+_(SERVICE_(HOST|PORT(_\\w+)?)=|PORT(_\\d+_\\w+)?=(tcp|udp|sctp)://|"
                            + "PORT_\\d+_(TCP|UDP|SCTP)_(PROTO|PORT|ADDR)=)");

    private EnvironmentVariables() {}

    static String name(String key) {
        return PREFIX + key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
    }

    public static Map<Setting<?>, RawValue> read(Map<String, String> environment, Schema schema)
            throws ConfigurationException {
        Map<String, Setting<?>> byVariable = new LinkedHashMap<>();
        schema.settings().forEach((key, setting) -> byVariable.put(name(key), setting));
        schema.aliases().forEach((key, setting) -> byVariable.put(name(key), setting));
        Map<Setting<?>, RawValue> assigned = new LinkedHashMap<>();
        for (Map.Entry<String, String> each : new TreeMap<>(environment).entrySet()) {
            String variable = each.getKey();
            if (isIgnored(variable, each.getValue())) {
                continue;
            }
            Origin origin = new Origin.Named("environment variable " + variable);
            Setting<?> setting = byVariable.get(variable);
            if (setting == null) {
                throw new ConfigurationException(
                        origin.describe()
                                + ": unknown setting"
                                + Suggestions.suggestion(variable, byVariable.keySet()));
            }
            new RawValue.Scalar(setting.key(), each.getValue(), origin)
                    .assignOnce(setting, assigned);
        }
        return assigned;
    }

    private static boolean isIgnored(String variable, String value) {
        return !variable.startsWith(PREFIX)
                || LAUNCHER_VARIABLES.contains(variable)
                || COMMAND_VARIABLES.contains(variable)
                || SERVICE_LINK.matcher(variable + "=" + value).lookingAt();
    }
}
