package io.rotamq.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The jars as {@code scripts/package} trims them for one platform. */
@EnabledOnOs(OS.LINUX)
class NativeLibrariesIT {
    private static final Path ORIGINALS =
            Path.of(System.getProperty("rotamq.test.jar")).getParent();
    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

    @TempDir private static Path directory;

    @BeforeAll
    static void trimTwice() throws Exception {
        succeed(
                """
                trim() { mkdir $1; cp '%s'/*.jar $1; TZ=$2 '%s' -XX:TieredStopAtLevel=1 '%s' $1; }
                trim lib UTC
                trim again Pacific/Auckland
                """
                        .formatted(
                                ORIGINALS,
                                JAVA,
                                Shell.SOURCES.resolve("scripts/build/TrimLibraries.java")));
    }

    @Test
    void oneBuildOfEachLibraryRemains() throws IOException {
        List<String> owners = new ArrayList<>();
        for (Path jar : jars()) {
            String artifact = jar.getFileName().toString().replaceFirst("-\\d.*", "");
            entries(jar).keySet().stream()
                    .filter(NativeLibrariesIT::isNative)
                    .forEach(_ -> owners.add(artifact));
        }

        assertThat(owners)
                .as("a new library also belongs in NativeLoader")
                .containsExactlyInAnyOrder(
                        "AmazonCorrettoCryptoProvider",
                        "lz4-java",
                        "netty-transport-native-epoll",
                        "ratis-thirdparty-misc", // epoll
                        "ratis-thirdparty-misc", // TLS
                        "rocksdbjni",
                        "snappy-java",
                        "sqlite-jdbc",
                        "zstd-jni");
    }

    @Test
    void whatRemainsLoads() throws Exception {
        Path tests =
                Path.of(
                        NativeLoader.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toURI());

        assertThat(
                        succeed(
                                "'%s' '@%s/jvm.options' -Djava.io.tmpdir=\"$PWD\" -cp 'lib/*:%s' %s"
                                        .formatted(
                                                JAVA,
                                                ORIGINALS,
                                                tests,
                                                NativeLoader.class.getName())))
                .contains("all loaded");
    }

    @Test
    void nothingButNativeCodeIsRemovedAndSignedJarsStayAsTheyAre() throws IOException {
        for (Path jar : jars()) {
            Path original = ORIGINALS.resolve(jar.getFileName());
            Map<String, Long> before = entries(original);
            Map<String, Long> after = entries(jar);
            boolean signed = before.keySet().stream().anyMatch(name -> name.endsWith(".SF"));
            if (signed || before.size() == after.size()) {
                assertThat(Files.mismatch(original, jar)).as("%s", jar).isEqualTo(-1);
            }
            before.keySet().removeIf(name -> isNative(name) && !after.containsKey(name));
            assertThat(after).isEqualTo(before);
        }
    }

    @Test
    void theSameJarsGiveTheSameBytes() throws Exception {
        succeed("diff -r lib again");
    }

    private static boolean isNative(String name) {
        return name.matches(".*\\.(so|dll|dylib|jnilib|a|exe)(\\.\\d+)*");
    }

    private static List<Path> jars() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("lib"))) {
            return files.toList();
        }
    }

    /** Names and checksums. */
    private static Map<String, Long> entries(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream().collect(Collectors.toMap(ZipEntry::getName, ZipEntry::getCrc));
        }
    }

    private static String succeed(String script) throws IOException, InterruptedException {
        Shell shell = Shell.run(directory, script);
        assertThat(shell.status()).as(shell.output()).isZero();
        return shell.output();
    }
}
