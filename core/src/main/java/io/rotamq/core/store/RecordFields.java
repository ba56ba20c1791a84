package io.rotamq.core.store;

import io.rotamq.core.port.Batch;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Writes the flags and length-prefixed fields of records; {@link RecordReader} reads them. */
final class RecordFields {
    private RecordFields() {}

    static void blob(Batch out, byte[] bytes) {
        out.varint(bytes.length).bytes(bytes);
    }

    static void text(Batch out, String text) {
        blob(out, text.getBytes(StandardCharsets.UTF_8));
    }

    static void texts(Batch out, List<String> texts) {
        out.varint(texts.size());
        texts.forEach(text -> text(out, text));
    }

    static void flag(Batch out, boolean flag) {
        out.u8(flag ? 1 : 0);
    }
}
