package io.rotamq.config.settings;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.EntryListType;
import io.rotamq.config.parser.Glob;
import io.rotamq.config.parser.RateType;
import io.rotamq.config.parser.RawValue;
import io.rotamq.config.parser.Schema;
import io.rotamq.config.parser.Section;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import io.rotamq.core.connection.ratelimit.Rate;
import io.rotamq.core.connection.ratelimit.RateLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The rate limits.
 *
 * @param connections new connections of the node; null for no limit
 */
public record RateSettings(RateLimit defaults, List<UserLimit> users, @Nullable Rate connections) {

    /** The limit of each client whose user name matches. */
    public record UserLimit(Glob user, RateLimit limit) {}

    private static final Setting<Optional<Rate>> MESSAGES =
            Setting.of(
                    "limits.rate.messages",
                    new RateType(false),
                    "off",
                    "The messages that each client may publish.");
    private static final Setting<Optional<Rate>> BYTES =
            Setting.of(
                    "limits.rate.bytes",
                    new RateType(true),
                    "off",
                    "The bytes of payload, topic and properties that each client may publish.");
    private static final Setting<Optional<Rate>> CONNECTIONS =
            Setting.of(
                    "limits.rate.connections",
                    new RateType(false),
                    "off",
                    "The new connections that the node accepts. Further ones wait.");
    private static final Setting<Glob> USER =
            Setting.of(
                    "user", ValueTypes.glob(), "*", "The user names to which the entry applies.");
    private static final Setting<Optional<Rate>> USER_MESSAGES =
            Setting.withFallback(MESSAGES, "messages", "The messages of each such client.");
    private static final Setting<Optional<Rate>> USER_BYTES =
            Setting.withFallback(BYTES, "bytes", "The bytes that each such client may publish.");
    private static final Setting<List<RawValue.Entry>> USERS =
            Setting.of(
                            "limits.rate.users",
                            new EntryListType(Schema.of(List.of(USER, USER_MESSAGES, USER_BYTES))),
                            "",
                            "Other limits for the clients of some users. The first entry that"
                                    + " matches applies.")
                    .with(Caveat.FIRST_MATCH);

    public static final List<Setting<?>> RELOADABLE = List.of(MESSAGES, BYTES, USERS);

    static final Section SECTION =
            new Section(
                    "Rate limits",
                    "A client over its rate is slowed and loses nothing. See [Rate limits and"
                            + " bans](../operations/limits.md).",
                    List.of(MESSAGES, BYTES, CONNECTIONS, USERS));

    public RateLimit limitOf(@Nullable String username) {
        for (UserLimit each : users) {
            if (username != null && each.user().matches(username)) {
                return each.limit();
            }
        }
        return defaults;
    }

    static RateSettings of(Values values, boolean verifiesUsers) throws ConfigurationException {
        List<UserLimit> users = new ArrayList<>();
        for (RawValue.Entry entry : values.get(USERS)) {
            Values fields = values.with(entry.assigned());
            if (!fields.isSet(USER)) {
                throw ConfigurationException.at(entry.origin(), entry.name(), "has no user");
            }
            if (!verifiesUsers) {
                values.warn(entry, "is about user names, but anybody can claim any");
            }
            users.add(
                    new UserLimit(
                            fields.get(USER),
                            limit(fields.get(USER_MESSAGES), fields.get(USER_BYTES))));
        }
        return new RateSettings(
                limit(values.get(MESSAGES), values.get(BYTES)),
                List.copyOf(users),
                values.get(CONNECTIONS).orElse(null));
    }

    private static RateLimit limit(Optional<Rate> messages, Optional<Rate> bytes) {
        return new RateLimit(messages.orElse(null), bytes.orElse(null));
    }
}
