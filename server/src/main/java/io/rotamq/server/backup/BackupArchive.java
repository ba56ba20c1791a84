package io.rotamq.server.backup;

import io.rotamq.core.port.StoreException;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A backup as one file: a ZIP archive of its directory, with a manifest. ZIP has a checksum for
 * each file and its index at the end, so an archive that is damaged or cut short is noticed.
 */
public final class BackupArchive {
    /** The response header with the size of the files, which the archive exceeds only slightly. */
    public static final String SIZE_HEADER = "RotaMQ-Backup-Bytes";

    static final int FORMAT = 1;
    private static final String MANIFEST = "rotamq-backup.json";
    private static final int MAX_MANIFEST_BYTES = 1 << 20;
    private static final int BUFFER_BYTES = 64 * 1024;

    private BackupArchive() {}

    /** Leaves the archive without its index if it fails. */
    static void write(Path backup, Map<String, ?> manifest, OutputStream target)
            throws IOException {
        ZipOutputStream zip =
                new ZipOutputStream(
                        new BufferedOutputStream(target, BUFFER_BYTES), StandardCharsets.UTF_8);
        zip.setLevel(Deflater.NO_COMPRESSION); // the broker's processor belongs to its clients
        zip.putNextEntry(new ZipEntry(MANIFEST));
        zip.write(JsonMapper.shared().writeValueAsBytes(manifest));
        for (Path path : DurableFiles.walk(backup)) {
            String name = backup.relativize(path).toString();
            if (Files.isRegularFile(path)) {
                zip.putNextEntry(new ZipEntry(name));
                Files.copy(path, zip);
            } else if (!name.isEmpty()) {
                zip.putNextEntry(new ZipEntry(name + "/"));
            }
        }
        zip.close();
    }

    /** Reads all of an archive, and returns its manifest. */
    public static JsonNode verify(Path archive) {
        return read(archive, null);
    }

    /** Unpacks an archive into an empty directory, which then is a backup. */
    public static void unpack(Path archive, Path directory) {
        read(archive, directory.toAbsolutePath().normalize());
    }

    private static JsonNode read(Path archive, @Nullable Path directory) {
        try (ZipFile zip = new ZipFile(archive.toFile())) {
            String folder = folder(zip);
            JsonNode manifest = manifest(zip, zip.getEntry(folder + MANIFEST));
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (entry.getName().startsWith(folder) && !isOfArchiver(entry)) {
                    copy(zip, entry, open(directory, entry.getName().substring(folder.length())));
                }
            }
            return manifest;
        } catch (ZipException | JacksonException e) {
            throw new StoreException(
                    "%s is damaged, incomplete or not an archive of rotamq backup: %s"
                            .formatted(archive, e.getMessage()),
                    e);
        } catch (IOException e) {
            throw new StoreException("cannot unpack " + archive + ": " + e.getMessage(), e);
        }
    }

    /** Empty, unless the archive was unpacked and zipped again with its folder. */
    private static String folder(ZipFile zip) throws ZipException {
        List<String> folders =
                zip.stream()
                        .filter(entry -> !isOfArchiver(entry))
                        .map(ZipEntry::getName)
                        .filter(name -> name.equals(MANIFEST) || name.endsWith("/" + MANIFEST))
                        .map(name -> name.substring(0, name.length() - MANIFEST.length()))
                        .toList();
        if (folders.isEmpty()) {
            throw new ZipException("it has no " + MANIFEST);
        }
        if (folders.size() > 1) {
            throw new ZipException("it has several backups, in " + String.join(" and ", folders));
        }
        return folders.getFirst();
    }

    /** What macOS and Windows add to a folder. */
    private static boolean isOfArchiver(ZipEntry entry) {
        return entry.getName()
                .matches("(?s)(.*/)?(__MACOSX/.*|\\._[^/]*|\\.DS_Store|Thumbs\\.db|desktop\\.ini)");
    }

    private static void copy(ZipFile zip, ZipEntry entry, OutputStream out) throws IOException {
        try (out;
                CheckedInputStream in =
                        new CheckedInputStream(zip.getInputStream(entry), new CRC32())) {
            in.transferTo(out);
            if (in.getChecksum().getValue() != entry.getCrc()) {
                throw new ZipException(entry.getName() + " has a wrong checksum");
            }
        }
    }

    private static JsonNode manifest(ZipFile zip, ZipEntry entry) throws IOException {
        try (InputStream in = zip.getInputStream(entry)) {
            JsonNode manifest = JsonMapper.shared().readTree(in.readNBytes(MAX_MANIFEST_BYTES));
            if (manifest.path("format").asInt(0) != FORMAT) {
                throw new IOException("a later release of RotaMQ wrote it; use that release");
            }
            return manifest;
        }
    }

    private static OutputStream open(@Nullable Path directory, String name) throws IOException {
        if (directory == null || name.equals(MANIFEST)) {
            return OutputStream.nullOutputStream();
        }
        Path path = directory.resolve(name).normalize();
        if (!path.startsWith(directory)) {
            throw new ZipException(name + " is outside the backup");
        }
        if (name.isEmpty() || name.endsWith("/")) {
            Files.createDirectories(path);
            return OutputStream.nullOutputStream();
        }
        Files.createDirectories(Objects.requireNonNull(path.getParent()));
        return Files.newOutputStream(path, StandardOpenOption.CREATE_NEW);
    }
}
