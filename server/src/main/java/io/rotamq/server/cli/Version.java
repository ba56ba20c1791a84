package io.rotamq.server.cli;

import org.jspecify.annotations.Nullable;

/** The version that the build wrote into the jar. */
final class Version {
    private Version() {}

    /** The version, or {@code development} when the classes were not packed. */
    static String text() {
        @Nullable String packed = Version.class.getPackage().getImplementationVersion();
        return packed == null ? "development" : packed;
    }

    /** With the Java runtime, as {@code rotamq version} prints it. */
    static String line() {
        String java = Runtime.version() + " (" + System.getProperty("java.vendor") + ")";
        return "RotaMQ " + text() + ", Java " + java;
    }
}
