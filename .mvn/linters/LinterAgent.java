import java.io.File;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarFile;

/** Appends the jars that a file lists to the JVM's class path. See scripts/check/linter-agent. */
public final class LinterAgent {
    private LinterAgent() {}

    public static void premain(String listing, Instrumentation jvm) throws IOException {
        for (String path : Files.readString(Path.of(listing)).strip().split(File.pathSeparator)) {
            try (JarFile jar = new JarFile(path)) {
                jvm.appendToSystemClassLoaderSearch(jar);
            }
        }
    }
}
