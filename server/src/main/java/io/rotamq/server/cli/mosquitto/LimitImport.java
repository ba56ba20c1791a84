package io.rotamq.server.cli.mosquitto;

import io.rotamq.config.Assignment;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.formats.Numbers;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates limits and protocol options. Where several lines give one limit, the lowest wins. */
final class LimitImport {
    private static final List<String> TIMES = List.of("sys.interval", "session.max-expiry");

    private static final Pattern PERIOD = Pattern.compile("([0-9]{1,9})([hdwmy])");
    private static final Map<String, Long> HOURS =
            Map.of("h", 1L, "d", 24L, "w", 7 * 24L, "m", 30 * 24L, "y", 365 * 24L);

    private final Map<String, String> settings = new TreeMap<>();

    /** The lowest so far, by key. */
    private final Map<String, Long> limits = new HashMap<>();

    private final Report report;

    LimitImport(Report report) {
        this.report = report;
    }

    Map<String, String> translate(Options global, List<MosquittoListener> listeners)
            throws IOException {
        for (Directive line : global.all()) {
            global(line);
        }
        for (MosquittoListener listener : listeners) {
            for (Directive line : listener.own().all()) {
                ofListener(line, listeners.size() == 1);
            }
        }
        return settings;
    }

    private void global(Directive line) throws IOException {
        switch (line.key()) {
            case "persistence" -> settings.put("storage.enabled", String.valueOf(line.flag()));
            case "retain_available" ->
                    settings.put("mqtt.retain-available", String.valueOf(line.flag()));
            case "allow_duplicate_messages" ->
                    settings.put("subscriptions.overlap", line.flag() ? "separate" : "auto");
            case "max_keepalive" -> limit(line, "mqtt.max-keep-alive", line.integer());
            case "sys_interval" -> limit(line, "sys.interval", line.integer());
            case "persistent_client_expiration" -> limit(line, "session.max-expiry", seconds(line));
            case "max_inflight_messages" -> limitOrMaximum(line, "session.max-inflight", 65_535);
            case "max_queued_messages" ->
                    limitOrMaximum(line, "session.max-queued-messages", 100_000_000);
            case "max_queued_bytes" -> limitOrMaximum(line, "session.max-queued-bytes", 1L << 40);
            case "max_packet_size" -> limitOrMaximum(line, "limits.max-packet-size", 268_435_455);
            case "message_size_limit" -> {
                limitOrMaximum(line, "limits.max-packet-size", 268_435_455);
                report.add(line, "limits the whole packet, not only the payload");
            }
            default -> {} // access options
        }
    }

    private void ofListener(Directive line, boolean onlyListener) throws IOException {
        switch (line.key()) {
            case "max_qos", "maximum_qos" -> limit(line, "mqtt.max-qos", line.integer());
            case "max_topic_alias" -> limit(line, "mqtt.topic-alias-maximum", line.integer());
            case "max_connections" -> limitOrMaximum(line, "limits.max-connections", 10_000_000);
            default -> {
                return;
            }
        }
        if (!onlyListener) {
            report.add(line, "the lowest value applies to all listeners together");
        }
    }

    /** For the options in which 0 or -1 means unlimited. */
    private void limitOrMaximum(Directive line, String key, long maximum) throws IOException {
        limit(line, key, line.integer() <= 0 ? maximum : line.integer());
    }

    private void limit(Directive line, String key, long value) {
        try {
            String text = withUnit(key, value);
            if (limits.merge(key, value, Math::min) == value) {
                settings.put(key, text);
            }
        } catch (ConfigurationException outOfRange) {
            report.add(line, "outside the range of " + key);
        }
    }

    /** As {@code config show} has it, with its unit. */
    private static String withUnit(String key, long value) throws ConfigurationException {
        String typed = key + "=" + value + (TIMES.contains(key) ? "s" : "");
        String shown =
                ConfigurationReader.read(null, Map.of(), List.of(Assignment.set(typed)))
                        .lines()
                        .stream()
                        .filter(each -> each.key().equals(key))
                        .findFirst()
                        .orElseThrow()
                        .value();
        return key.endsWith("-bytes") && Numbers.isBare(shown) ? shown + "B" : shown;
    }

    /** Here {@code m} means months. */
    private static long seconds(Directive line) throws IOException {
        Matcher period = PERIOD.matcher(line.word());
        if (!period.matches()) {
            throw line.error(line.key() + " is not a number followed by h, d, w, m or y");
        }
        return Long.parseLong(period.group(1)) * HOURS.getOrDefault(period.group(2), 0L) * 3600;
    }
}
