package io.rotamq.commands.terminal;

import picocli.CommandLine.Option;

/** The flag of a command whose table may be too wide for a terminal. */
public final class WidthOption {
    @Option(
            names = "--wide",
            description = "Print all columns whole, also beyond " + Listing.WIDTH + " characters.")
    private boolean wide;

    public Listing listing() {
        return new Listing(wide);
    }
}
