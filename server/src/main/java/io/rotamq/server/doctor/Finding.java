package io.rotamq.server.doctor;

import org.jspecify.annotations.Nullable;

/**
 * The result of one check.
 *
 * @param level "ok", "warning" or "error"; before an upgrade also "note"
 * @param node null for the whole cluster, or for a node that does not run
 * @param fix null only if the level is "ok" or "note"
 */
public record Finding(
        String level, String check, @Nullable String node, String text, @Nullable String fix) {

    static Finding ok(String check, String text) {
        return new Finding("ok", check, null, text, null);
    }

    /** Something that the user has to check, because the doctor cannot. */
    static Finding note(String check, String text) {
        return new Finding("note", check, null, text, null);
    }

    /** The broker works, but not as well as it should, or not for long. */
    static Finding warning(String check, String text, String fix) {
        return new Finding("warning", check, null, text, fix);
    }

    /** The broker does not start, or refuses some of its work. */
    static Finding error(String check, String text, String fix) {
        return new Finding("error", check, null, text, fix);
    }

    Finding on(String name) {
        return new Finding(level, check, name, text, fix);
    }
}
