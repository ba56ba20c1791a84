package io.rotamq.testkit.process;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds command lines. */
public final class Commands {
    private Commands() {}

    /** One argument per part, or per element of a part that is a list. */
    public static List<String> of(Object... parts) {
        return Stream.of(parts)
                .flatMap(part -> part instanceof List<?> list ? list.stream() : Stream.of(part))
                .map(Object::toString)
                .toList();
    }

    /** A process that inherits no broker settings from the environment. */
    public static ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(key -> key.startsWith("ROTAMQ_"));
        return builder;
    }

    /** Splits at white space. */
    public static List<String> words(String text) {
        return text.isBlank() ? List.of() : List.of(text.strip().split("\\s+"));
    }

    /** Runs a program of this JDK. */
    public static List<String> jdk(String program, Object... arguments) {
        return of(Path.of(System.getProperty("java.home"), "bin", program), of(arguments));
    }

    /** Runs a JVM that may load native libraries. */
    public static List<String> java(Object... arguments) {
        return jdk(
                "java",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                of(arguments));
    }

    /** Runs Maven quietly on the project in a directory. */
    public static List<String> maven(Path project, Object... arguments) {
        return of(words("mvn -B -q -ntp -f"), project.resolve("pom.xml"), of(arguments));
    }

    /** The class path of this JVM, valid in any working directory. */
    public static String classPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .collect(Collectors.joining(File.pathSeparator));
    }
}
