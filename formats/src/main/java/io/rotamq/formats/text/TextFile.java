package io.rotamq.formats.text;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/** Reads a text file as editors save it: UTF-8, unless a byte order mark says otherwise. */
public final class TextFile {
    private static final int MIB = 1024 * 1024;

    private TextFile() {}

    /**
     * Returns the text without its byte order mark.
     *
     * @throws IOException with a message for the operator that names the file and the cause
     */
    public static String read(Path file, int maxMebibytes) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(maxMebibytes * MIB + 1);
        } catch (IOException e) {
            String cause = Files.isDirectory(file) ? "it is a directory" : FileErrors.cause(e);
            throw new IOException(file + ": cannot read the file: " + cause, e);
        }
        if (bytes.length > maxMebibytes * MIB) {
            throw new IOException(
                    file + ": the file exceeds the limit of " + maxMebibytes + " MiB");
        }
        String problem = file + ": the file is not UTF-8 text; save it as UTF-8";
        String text;
        try {
            text = reader(new ByteArrayInputStream(bytes)).readAllAsString();
        } catch (CharacterCodingException e) {
            throw new IOException(problem, e);
        }
        // UTF-16 without its mark can be valid UTF-8, and would become a password that is wrong.
        if (text.indexOf(0) >= 0) {
            throw new IOException(problem);
        }
        return text;
    }

    /** Decodes a stream as a file is decoded. Reading throws {@link CharacterCodingException}. */
    public static BufferedReader reader(InputStream in) {
        return new BufferedReader(new YamlUnicodeReader(in));
    }
}
