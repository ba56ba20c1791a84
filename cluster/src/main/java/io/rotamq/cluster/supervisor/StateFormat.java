package io.rotamq.cluster.supervisor;

import io.rotamq.formats.address.Peer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Memberships on disk and reports on the wire, as lines of key and value. Both are read by other
 * releases: only add keys. Parsing throws {@link IllegalArgumentException}.
 */
final class StateFormat {
    private static final String TICKET = "ticket.";

    private StateFormat() {}

    static String write(EtcdMembership membership) {
        EtcdMembership.Founding founding = membership.founding();
        Map<String, Object> fields = new TreeMap<>();
        fields.put("generation", founding.generation());
        fields.put("token", founding.token());
        founding.tickets().forEach((name, ticket) -> fields.put(TICKET + name, ticket));
        fields.put("member", membership.self());
        fields.put("id", membership.id());
        fields.put("role", membership.role());
        fields.put("initial-cluster", membership.initialCluster());
        fields.put("voters", list(membership.voters().peers()));
        fields.put("index", membership.voters().index());
        return lines(fields);
    }

    static String write(MemberReport report) {
        EtcdMembership membership = report.membership();
        return lines(
                        Map.of(
                                "self",
                                report.self(),
                                "listed",
                                list(report.listed()),
                                "ticket",
                                report.ticket(),
                                "health",
                                report.health(),
                                "leader",
                                report.leader(),
                                "demoted",
                                report.demoted(),
                                "fault",
                                report.fault().replaceAll("\\R", " ")))
                + (membership == null ? "" : write(membership));
    }

    static EtcdMembership membership(String text) {
        Map<String, String> fields = fields(text);
        Map<String, String> tickets = new TreeMap<>();
        fields.forEach((key, value) -> {
            if (key.startsWith(TICKET)) {
                tickets.put(key.substring(TICKET.length()), value);
            }
        });
        return new EtcdMembership(
                new EtcdMembership.Founding(
                        Long.parseLong(get(fields, "generation")), get(fields, "token"), tickets),
                Peer.parse(get(fields, "member")),
                Long.parseLong(get(fields, "id")),
                EtcdMembership.Role.valueOf(get(fields, "role")),
                get(fields, "initial-cluster"),
                new EtcdMembership.Voters(
                        Peer.parseAll(get(fields, "voters")),
                        Long.parseLong(get(fields, "index"))));
    }

    static MemberReport report(String text) {
        Map<String, String> fields = fields(text);
        return new MemberReport(
                Peer.parse(get(fields, "self")),
                Peer.parseAll(get(fields, "listed")),
                get(fields, "ticket"),
                fields.containsKey("member") ? membership(text) : null,
                MemberReport.Health.valueOf(get(fields, "health")),
                fields.getOrDefault("fault", ""),
                Long.parseLong(fields.getOrDefault("leader", "0")),
                Boolean.parseBoolean(fields.get("demoted")));
    }

    private static String list(List<Peer> peers) {
        return peers.stream().map(Peer::toString).collect(Collectors.joining(","));
    }

    private static String lines(Map<String, ?> fields) {
        return fields.entrySet().stream()
                .map(field -> field.getKey() + " " + field.getValue() + "\n")
                .collect(Collectors.joining());
    }

    private static Map<String, String> fields(String text) {
        Map<String, String> fields = new TreeMap<>();
        text.lines()
                .map(line -> line.split(" ", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> fields.put(parts[0], parts[1]));
        return fields;
    }

    private static String get(Map<String, String> fields, String key) {
        String value = fields.get(key);
        if (value == null) {
            throw new IllegalArgumentException(key + " is missing");
        }
        return value;
    }
}
