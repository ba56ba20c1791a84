package io.rotamq.core.registry;

/**
 * The former name of {@link RecordFields}, kept so that released modules still link.
 *
 * @deprecated use {@link RecordFields}
 */
@Deprecated
public final class Facts {
    private final RecordFields fields;

    public Facts() {
        this(new RecordFields());
    }

    private Facts(RecordFields fields) {
        this.fields = fields;
    }

    public static Facts parse(String text) {
        return new Facts(RecordFields.parse(text));
    }

    public Facts with(String name, String value) {
        fields.with(name, value);
        return this;
    }

    public Facts with(String name, long value) {
        fields.with(name, value);
        return this;
    }

    public String text(String name, String otherwise) {
        return fields.text(name, otherwise);
    }

    public long number(String name, long otherwise) {
        return fields.number(name, otherwise);
    }

    @Override
    public String toString() {
        return fields.toString();
    }
}
