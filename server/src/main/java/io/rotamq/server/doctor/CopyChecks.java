package io.rotamq.server.doctor;

import io.rotamq.server.cluster.digest.FileMonitor;
import java.util.List;

/** Reports on the files that must be equal on all nodes, without waiting for a minute. */
final class CopyChecks {
    private static final String CHECK = "copies";

    private CopyChecks() {}

    static List<Finding> of(FileMonitor.Check check) {
        if (check.problems().isEmpty()) {
            return List.of(Finding.ok(CHECK, agreement(check)));
        }
        return check.problems().stream()
                .map(each ->
                        Finding.warning(CHECK, clause(each.text()), clause(each.fix()))
                                .on(each.node()))
                .toList();
    }

    private static String agreement(FileMonitor.Check check) {
        String text = "the files of tokens, users, access rules and CAs are in force";
        if (check.compared().size() > 1) {
            text += ", and equal on " + String.join(", ", check.compared());
        }
        return check.skipped().isEmpty()
                ? text
                : text + "; not compared: " + String.join(", ", check.skipped());
    }

    /** The doctor's lines have neither a capital nor a full stop. */
    private static String clause(String sentence) {
        return Character.toLowerCase(sentence.charAt(0))
                + sentence.substring(1).replaceFirst("\\.$", "");
    }
}
