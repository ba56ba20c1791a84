package io.rotamq.config.lint;

/**
 * Something that needs an operator's attention.
 *
 * @param kind a stable label, for programs
 */
public record Problem(String kind, String text, String fix) {
    /** Both parts, for a warning. */
    public String line() {
        return text + (text.endsWith("?") ? " " : ". ") + fix;
    }
}
