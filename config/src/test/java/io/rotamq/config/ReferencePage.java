package io.rotamq.config;

import io.rotamq.config.parser.EntryListType;
import io.rotamq.config.parser.Section;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.settings.SecuritySettings;
import io.rotamq.config.settings.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Writes {@code docs/reference/configuration.md} from the table of settings. */
final class ReferencePage {
    private static final String INTRO =
            """
            # Configuration

            <!-- Generated from the settings in the source; CONTRIBUTING.md has the command. -->

            RotaMQ runs without any configuration. Settings come from three places; the later ones win.

            | place | form |
            |---|---|
            | `rotamq.yaml`, given with `--config FILE` | `mqtt:` with `port: 1884` below it, or `mqtt.port: 1884` |
            | environment | `ROTAMQ_MQTT_PORT=1884`: upper case, dots and dashes become underscores |
            | command line | `--set mqtt.port=1884`; `--data DIR` for `node.data` |

            `rotamq config check FILE` validates a file. `rotamq config show`, with the options of `start`, shows every value and its
            origin. An error gives exit status 2 and one message with the origin, the key, the value and what is allowed. A valid value
            that probably means something else, such as a limit of 0 or a path with `~`, gets a warning.

            ## Syntax

            | type | forms |
            |---|---|
            | keys, keywords | case, `-` and `_` make no difference: `round_robin`, `Round-Robin` |
            | booleans | `true`, `yes`, `on`, `1`; `false`, `no`, `off`, `0` |
            | counts | `10000`, `10_000`, `10,000`, `1e4`; `10.000` is refused as ambiguous |
            | sizes | `512` (bytes), `64KiB`, `1.5MiB`, `10MB`, `1G`; every unit is a power of 1024 |
            | durations | `30s`, `500ms`, `5 min`, `1h30m`, `1.5h`, `7d`, `2w`, `PT30S`; only `0` needs no unit |
            | lists of words | a YAML list, or separated by commas |
            | paths | relative to the file that names them, otherwise to the working directory; `~` and `$VAR` are not expanded |

            Names, topics, patterns and passwords are taken literally. The file is UTF-8, or UTF-16 with a byte order mark. It may use
            anchors and merge keys (`<<: *a`); top-level keys that begin with `x-` are ignored, so they can hold anchors. Its limits
            are 4 MiB (8 MiB with aliases expanded), 32 levels of nesting and 64 characters for a number.

            EMQX's `mqtt.shared_subscription`, `mqtt.shared_subscription_strategy` and `mqtt.shared_subscription_initial_sticky_pick`
            are aliases of `sharing.enabled`, `sharing.default-strategy` and `sharing.initial-pick`.

            An unknown variable that begins with `ROTAMQ_` is an error. Exempt are the launcher's `ROTAMQ_HOME`, `ROTAMQ_JAVA_HOME` and
            `ROTAMQ_JAVA_OPTS`, the commands' `ROTAMQ_ADMIN` and `ROTAMQ_TOKEN`, and the variables that Kubernetes sets for any Service.

            ## Reloading

            SIGHUP makes a node read its file again and apply:

            - `security.*`, except `security.filter-deliveries`
            - `sharing.*`, except `sharing.enabled`; sharing rules set with `rotamq groups set` stay in force
            - `limits.rate.*`, except `limits.rate.connections`
            - `admin.tokens-file`
            - `bridges`
            - `log.level`

            It also reads the users file and the certificates again. If any of these files is invalid, nothing changes and the log says
            why. Any other changed setting, including a certificate's path, gets a warning and takes effect at the next restart.
            """;

    private ReferencePage() {}

    static String text() {
        StringBuilder page = new StringBuilder(INTRO);
        for (Section section : Settings.SECTIONS) {
            page.append("\n## ").append(section.title()).append("\n\n");
            if (!section.intro().isEmpty()) {
                page.append(section.intro()).append("\n\n");
            }
            page.append("| key | default | allowed | meaning |\n|---|---|---|---|\n");
            section.settings().forEach(setting -> page.append(row(setting.key(), setting)));
            section.settings().forEach(setting -> appendEntries(setting, page));
        }
        return page.toString();
    }

    private static void appendEntries(Setting<?> setting, StringBuilder page) {
        if (setting.type() instanceof EntryListType list) {
            page.append("\nEach entry of `").append(setting.key()).append("` has\n\n");
            page.append("| key | default | allowed | meaning |\n|---|---|---|---|\n");
            List<String> overrides = new ArrayList<>();
            for (Map.Entry<String, Setting<?>> each : list.entry().settings().entrySet()) {
                Setting<?> general =
                        Objects.requireNonNullElse(each.getValue().fallback(), each.getValue());
                if (Settings.ALL.contains(general)) {
                    overrides.add(override(each.getKey(), general));
                } else {
                    page.append(entryRow(each.getKey(), each.getValue()));
                }
            }
            if (!overrides.isEmpty()) {
                page.append("\nAn entry can also override the settings above, with these keys: ");
                page.append(String.join(", ", overrides)).append(".\n");
            }
            list.entry().settings().forEach((key, inner) -> appendInner(key, inner, page));
        }
    }

    /** The entries of a list within an entry follow no broker-wide setting. */
    private static void appendInner(String key, Setting<?> setting, StringBuilder page) {
        if (setting.type() instanceof EntryListType list) {
            page.append("\nEach entry of `").append(key).append("` has\n\n");
            page.append("| key | default | allowed | meaning |\n|---|---|---|---|\n");
            list.entry().settings().forEach((name, each) -> page.append(row(name, each)));
        }
    }

    private static String row(String key, Setting<?> setting) {
        Setting<?> fallback = setting.fallback();
        String standard =
                fallback == null ? code(setting.defaultText()) : "as " + code(fallback.key());
        String allowed =
                setting.type() instanceof EntryListType ? "a list, see below" : allowed(setting);
        return cells(key, standard, allowed, setting.doc());
    }

    /** An option that also exists broker-wide is described only once. */
    private static String override(String key, Setting<?> general) {
        return general.key().endsWith("." + key)
                ? code(key)
                : "%s (for %s)".formatted(code(key), code(general.key()));
    }

    private static String entryRow(String key, Setting<?> setting) {
        String standard =
                setting.equals(SecuritySettings.ACL_TOPIC)
                        ? "required"
                        : code(setting.defaultText());
        return cells(key, standard, allowed(setting), setting.doc());
    }

    /** An error message names the units, which the page has once, under "Syntax". */
    private static String allowed(Setting<?> setting) {
        return setting.type().allowed().replaceAll(" \\((plain number:|ms,) [^)]*\\)", "");
    }

    private static String cells(String key, String standard, String allowed, String doc) {
        String row = "| " + code(key) + " | " + standard + " | " + allowed + " | " + doc + " |\n";
        return row.replace("|  |", "| |");
    }

    private static String code(String text) {
        return text.isEmpty() ? "" : "`" + text + "`";
    }
}
