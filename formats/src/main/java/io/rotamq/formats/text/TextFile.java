package io.rotamq.formats.text;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a text file as editors save it: UTF-8, or UTF-8 or UTF-16 with a byte order mark. */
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
        Charset charset = hasUtf16Mark(bytes) ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        String problem = file + ": the file is not UTF-8 text; save it as UTF-8";
        String text;
        try {
            text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new IOException(problem, e);
        }
        // UTF-16 without its mark can be valid UTF-8, and would become a password that is wrong.
        if (text.indexOf(0) >= 0) {
            throw new IOException(problem);
        }
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    private static boolean hasUtf16Mark(byte[] bytes) {
        int mark = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
        return mark == 0xFEFF || mark == 0xFFFE;
    }
}
