import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.TimeZone;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Removes the native libraries of other platforms from the jars in a folder: java
 * TrimLibraries.java FOLDER. The platform is that of the JVM which runs this. The other entries are
 * copied as they are, so the same jars always give the same bytes.
 */
final class TrimLibraries {
    private static final Pattern NATIVE = Pattern.compile(".*\\.(so|dll|dylib|jnilib|a)");
    private static final Pattern SIGNATURE = Pattern.compile("/META-INF/[^/]*\\.SF");

    /** Their libraries have the same format as those of Linux, so only the path tells. */
    private static final Pattern OTHER_SYSTEM = Pattern.compile("(?i)android|bsd|sunos|aix/");

    private static final Pattern MUSL = Pattern.compile("(?i)musl");

    private static final String ELF = "7f454c46";
    private static final String MACH_O = "cffaedfe";

    /** A library of macOS that has code for several processors. */
    private static final String UNIVERSAL = "cafebabe";

    private final String machine;
    private final boolean musl;

    private TrimLibraries() throws IOException {
        Path runtime = Path.of(System.getProperty("java.home"));
        machine = machine(runtime.resolve("lib").resolve(System.mapLibraryName("java")));
        Path mappings = Path.of("/proc/self/maps");
        musl = Files.exists(mappings) && Files.readString(mappings).contains("/ld-musl-");
    }

    public static void main(String[] arguments) throws IOException {
        // A zip file has local times, which are converted as its entries are copied.
        TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
        TrimLibraries trimmer = new TrimLibraries();
        long saved = 0;
        try (DirectoryStream<Path> folder =
                Files.newDirectoryStream(Path.of(arguments[0]), "*.jar")) {
            // A jar is replaced by a new file, which the listing might show again.
            List<Path> jars = new ArrayList<>();
            folder.forEach(jars::add);
            for (Path jar : jars) {
                saved += Files.size(jar);
                trimmer.trim(jar);
                saved -= Files.size(jar);
            }
        }
        System.err.printf(
                "package: left out %.1f MB of native code for other platforms%n", saved / 1e6);
    }

    private void trim(Path jar) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(jar);
                Stream<Path> walk = Files.walk(zip.getPath("/"))) {
            List<Path> entries = walk.filter(Files::isRegularFile).toList();
            if (entries.stream().anyMatch(entry -> SIGNATURE.matcher(entry.toString()).matches())) {
                return;
            }
            for (Path entry : entries) {
                if (NATIVE.matcher(entry.toString()).matches() && isForeign(entry)) {
                    Files.delete(entry);
                }
            }
        }
    }

    private boolean isForeign(Path library) throws IOException {
        String name = library.toString();
        if (OTHER_SYSTEM.matcher(name).find() || (!musl && MUSL.matcher(name).find())) {
            return true;
        }
        String target = machine(library);
        return !target.equals(machine) && !(target.equals(UNIVERSAL) && !machine.startsWith(ELF));
    }

    /** The format and the processor, from the header: each project names processors differently. */
    private static String machine(Path library) throws IOException {
        try (InputStream in = Files.newInputStream(library)) {
            byte[] header = Arrays.copyOf(in.readNBytes(20), 20);
            HexFormat hex = HexFormat.of();
            String magic = hex.formatHex(header, 0, 4);
            return switch (magic) {
                case ELF -> hex.formatHex(header, 0, 6) + hex.formatHex(header, 18, 20);
                case MACH_O -> hex.formatHex(header, 0, 8);
                default -> magic;
            };
        }
    }
}
