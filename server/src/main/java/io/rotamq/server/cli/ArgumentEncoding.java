package io.rotamq.server.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Finds arguments that the JVM could not decode: it puts U+FFFD for such bytes, silently. */
final class ArgumentEncoding {
    private static final String REPLACEMENT = "\uFFFD";

    private ArgumentEncoding() {}

    /** The error message for the first damaged argument of this process. */
    static Optional<String> problem(String... arguments) {
        String encoding = System.getProperty("sun.jnu.encoding", "UTF-8");
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i].contains(REPLACEMENT) && !wasTyped(arguments[i], encoding)) {
                return Optional.of(
                        "argument %d is not valid %s; set LC_ALL to an installed locale with the"
                                        .formatted(i + 1, encoding)
                                + " encoding of your text (see locale -a)");
            }
        }
        return Optional.empty();
    }

    /** U+FFFD itself stays usable, for example to delete a topic that contains it. */
    private static boolean wasTyped(String argument, String encoding) {
        if (!encoding.equals("UTF-8")) {
            return false;
        }
        try {
            String raw =
                    Files.readString(Path.of("/proc/self/cmdline"), StandardCharsets.ISO_8859_1);
            return raw.contains(
                    new String(
                            argument.getBytes(StandardCharsets.UTF_8),
                            StandardCharsets.ISO_8859_1));
        } catch (IOException notLinux) {
            return true;
        }
    }
}
