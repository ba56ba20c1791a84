package io.rotamq.commands.terminal;

import static io.rotamq.commands.terminal.GroupTables.text;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Prints the API's sharing rules. */
public final class RuleTables {
    private static final Set<String> NAMES = Set.of("share", "filter", "origin", "name", "rule");

    private RuleTables() {}

    public static void list(JsonNode answer, PrintWriter out) {
        Table table = new Table("SHARE", "FILTER", "FROM", "OPTIONS");
        for (JsonNode rule : answer.path("rules").values()) {
            table.add(
                    text(rule, "share"),
                    text(rule, "filter"),
                    text(rule, "name"),
                    assignments(rule));
        }
        JsonNode standard = withAuto(answer, "default");
        table.add("(others)", "", text(standard, "rule"), assignments(standard));
        table.print(out);
    }

    /** Prints the action and the number of groups that it affected. */
    public static void changed(String done, JsonNode answer, PrintWriter out) {
        String share = text(answer, "share");
        String filter = text(answer, "filter");
        String which =
                share.equals("*") && filter.equals("*")
                        ? "the default"
                        : "share " + share + ", filter " + filter;
        int groups = answer.path("groups").asInt(0);
        out.println(
                Table.escapeControls(
                        done
                                + ": "
                                + which
                                + "; "
                                + groups
                                + (groups == 1 ? " group matches" : " groups match")
                                + " now"));
    }

    /**
     * Options as they stand in a file of dotted keys: {@code strategy=sticky
     * backlog.overflow=slow}.
     */
    private static String assignments(JsonNode object) {
        List<String> parts = new ArrayList<>();
        for (Map.Entry<String, JsonNode> each : object.properties()) {
            String key = each.getKey();
            if (NAMES.contains(key)) {
                continue;
            }
            if (each.getValue().isObject()) {
                each.getValue()
                        .properties()
                        .forEach(inner -> parts.add(key + "." + assignment(inner)));
            } else {
                parts.add(assignment(each));
            }
        }
        return String.join(" ", parts);
    }

    /** The options in that field of an answer, with {@code auto} where the answer says so. */
    private static JsonNode withAuto(JsonNode answer, String field) {
        JsonNode options = answer.path(field).deepCopy();
        for (JsonNode key : answer.path("automatic")) {
            String[] path = key.asString("").split("\\.", 2);
            if (path.length == 2 && options.path(path[0]) instanceof ObjectNode section) {
                section.put(path[1], "auto");
            }
        }
        return options;
    }

    private static String assignment(Map.Entry<String, JsonNode> option) {
        JsonNode value = option.getValue();
        return option.getKey()
                + "="
                + (value.isArray() ? GroupTables.keys(value) : value.asString(""));
    }
}
