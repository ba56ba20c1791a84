package io.rotamq.server.security.acl;

import io.rotamq.api.ApiJson;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.settings.SecuritySettings;
import io.rotamq.config.settings.SecuritySettings.AclRule;
import io.rotamq.server.security.record.AccessRecord;
import io.rotamq.server.security.record.AccessRecords;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/**
 * An ACL rule that was added while running. Each is a record of its own, so that changes on two
 * nodes at once lose none; its value is its rank and its fields in JSON.
 *
 * @param rank its place among these rules; one between any two can be had without moving others
 */
public record RuntimeRule(AclRule rule, BigDecimal rank, AccessRecord record) {
    private static final Logger LOG = LoggerFactory.getLogger(RuntimeRule.class);

    private record Stored(String rank, Map<String, String> fields) {}

    /** The first to decide comes first. */
    public static List<RuntimeRule> all(AccessRecords records) {
        List<RuntimeRule> rules = new ArrayList<>();
        for (AccessRecord record : records.entries(AccessRecord.RULE).toList()) {
            try {
                Stored stored = ApiJson.MAPPER.readValue(record.value(), Stored.class);
                rules.add(
                        new RuntimeRule(
                                SecuritySettings.runtimeRule(stored.fields()),
                                new BigDecimal(stored.rank()),
                                record));
            } catch (ConfigurationException | JacksonException | NumberFormatException e) {
                LOG.error(
                        "The access rule {} cannot be applied: {}", record.name(), e.getMessage());
            }
        }
        rules.sort(Comparator.comparing(RuntimeRule::rank).thenComparing(RuntimeRule::id));
        return List.copyOf(rules);
    }

    public String id() {
        return record.name();
    }

    /** Follows from the fields, so that a rule that is added twice is there once. */
    public static String idOf(AclRule rule) {
        byte[] fields = ApiJson.MAPPER.writeValueAsBytes(new TreeMap<>(rule.texts()));
        return "r" + UUID.nameUUIDFromBytes(fields).toString().replace("-", "").substring(0, 12);
    }

    /** The value of the record that puts the rule before the one at that index, or last. */
    public static String value(AclRule rule, List<RuntimeRule> rules, int index) {
        BigDecimal after = index == 0 ? null : rules.get(index - 1).rank();
        BigDecimal before = index == rules.size() ? null : rules.get(index).rank();
        BigDecimal rank;
        if (before == null) {
            rank = after == null ? BigDecimal.ONE : after.add(BigDecimal.ONE);
        } else {
            rank = after == null ? before.subtract(BigDecimal.ONE) : between(after, before);
        }
        return value(rule, rank);
    }

    public static String value(AclRule rule, BigDecimal rank) {
        return ApiJson.MAPPER.writeValueAsString(
                new Stored(rank.toPlainString(), new TreeMap<>(rule.texts())));
    }

    private static BigDecimal between(BigDecimal low, BigDecimal high) {
        return low.add(high).divide(BigDecimal.TWO);
    }
}
