package io.rotamq.tools.client;

import java.io.PrintWriter;

/** Prints lines that may contain untrusted text. */
public final class Terminal {
    private Terminal() {}

    /** Error texts can quote the broker, which must not control the terminal. */
    public static void println(PrintWriter to, String line) {
        to.println(line.replaceAll("[\\p{Cc}\\p{Cf}]", "?"));
        to.flush();
    }
}
