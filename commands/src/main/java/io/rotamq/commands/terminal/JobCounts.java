package io.rotamq.commands.terminal;

import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Says how many jobs a command has given up or brought back. */
public final class JobCounts {
    private JobCounts() {}

    /** Such as "1 job" or "2 jobs". */
    public static String of(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    /** A count of the field {@code moved} in the answer to a seek or a replay. */
    public static String moved(JsonNode answer, String field, String noun) {
        long count = answer.path("moved").path(field).asLong(0);
        return (answer.at("/moved/exact").asBoolean(true) || count == 0 ? "" : "up to ")
                + of(count, noun);
    }

    /** The lines for a seek; none if it has neither dropped nor replayed a job. */
    public static List<String> ofSeek(JsonNode answer) {
        List<String> lines = new ArrayList<>();
        if (answer.at("/moved/dropped").asLong(0) > 0) {
            lines.add("Dropped " + moved(answer, "dropped", "unfinished job") + ".");
        }
        if (answer.at("/moved/replayed").asLong(0) > 0) {
            lines.add("Replaying " + moved(answer, "replayed", "finished job") + ".");
        }
        return lines;
    }

    /** What the line for a deletion ends with. */
    public static String ofDeletion(JsonNode answer) {
        long dropped = answer.path("dropped").asLong(0);
        return dropped == 0 ? "" : " Dropped " + of(dropped, "unfinished job") + ".";
    }
}
