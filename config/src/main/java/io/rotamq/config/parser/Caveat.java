package io.rotamq.config.parser;

import java.util.List;

/**
 * A way in which a valid value of a setting can fail to do what its author meant. Each gives a
 * warning, never an error. Other settings are named by key, which their classes need not share.
 */
public sealed interface Caveat {
    /** For a limit that removes data, where a number without a unit is probably a mistake. */
    Caveat BARE_BYTES = new BareBytes();

    /** For a name, where several with commas between them are probably meant as a list. */
    Caveat NOT_A_LIST = new NotAList();

    /** For a list of entries with patterns, of which only the first that matches applies. */
    Caveat FIRST_MATCH = new FirstMatch();

    /**
     * The setting has an effect only with one of these lines: {@code key: value}, or {@code key}
     * for any value but the default. A line also counts if it stands in a rule that inherits the
     * setting.
     */
    static Caveat needs(String... anyOf) {
        return new Needs(List.of(anyOf));
    }

    /**
     * The settings whose keys begin so have an effect only if this one, or another that enables the
     * same prefix, is true or is set.
     */
    static Caveat enables(String prefix) {
        return new Enables(prefix);
    }

    /** The setting has no effect with this line, {@code key: value}. */
    static Caveat ignoredWith(String line) {
        return new IgnoredWith(line);
    }

    /** A value above that of the other setting counts as that value. */
    static Caveat cappedBy(String key) {
        return new CappedBy(key);
    }

    record BareBytes() implements Caveat {}

    record NotAList() implements Caveat {}

    record FirstMatch() implements Caveat {}

    record Needs(List<String> anyOf) implements Caveat {}

    record IgnoredWith(String line) implements Caveat {}

    record Enables(String prefix) implements Caveat {}

    record CappedBy(String key) implements Caveat {}
}
