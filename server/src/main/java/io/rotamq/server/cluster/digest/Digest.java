package io.rotamq.server.cluster.digest;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stands for what a file means, whatever its layout and comments. Nodes of different releases
 * compare digests, so a file that needs other entries needs another {@link SharedFile} too.
 */
public record Digest(String hash, int entries) {
    /** For a setting that names no file, which is not the same as an empty file. */
    static final Digest NONE = new Digest("", 0);

    /** Reads a file. */
    @FunctionalInterface
    public interface Reader {
        Digest read() throws IOException;
    }

    /** Of entries whose order and repetition have no meaning, each given as its fields. */
    public static Digest ofSet(Stream<List<String>> entries) {
        return ofSets(List.of(entries.toList()));
    }

    /** The same for several sets, whose order among each other matters. */
    public static Digest ofSets(List<List<List<String>>> sets) {
        MessageDigest sha256 = sha256();
        int entries = 0;
        for (List<List<String>> set : sets) {
            List<String> lines = set.stream().map(Digest::line).sorted().distinct().toList();
            lines.forEach(line -> sha256.update(line.getBytes(UTF_8)));
            sha256.update((byte) '\n');
            entries += lines.size();
        }
        return new Digest(HexFormat.of().formatHex(sha256.digest()), entries);
    }

    /** A signature covers the whole certificate. */
    public static Digest ofCertificates(List<X509Certificate> certificates) {
        return ofSet(
                certificates.stream()
                        .map(each -> List.of(HexFormat.of().formatHex(each.getSignature()))));
    }

    /** With the lengths, so that no field can pass for two. */
    private static String line(List<String> fields) {
        return fields.stream()
                .map(field -> field.length() + ":" + field)
                .collect(Collectors.joining("", "", "\n"));
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
