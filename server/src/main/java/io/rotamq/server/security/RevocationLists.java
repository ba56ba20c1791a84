package io.rotamq.server.security;

import io.rotamq.core.connection.access.PeerCertificate;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.server.cluster.digest.Digest;
import io.rotamq.server.cluster.digest.FileInUse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.GeneralSecurityException;
import java.security.cert.CRL;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The revoked client certificates of {@code security.crl-file}. They are checked at login, not in
 * the handshake, so that resumed TLS sessions and connected clients are covered too. Thread-safe.
 */
final class RevocationLists {
    private static final Logger LOG = LoggerFactory.getLogger(RevocationLists.class);
    private static final int MAX_MEBIBYTES = 32;
    private static final String BEGIN = "-----BEGIN X509 CRL-----";
    private static final String END = "-----END X509 CRL-----";

    private final Path file;

    /** Serial numbers by issuer. */
    private volatile Map<String, Set<BigInteger>> revoked = Map.of();

    private volatile Digest digest = Digest.ofSet(Stream.of());

    // Guarded by this.
    private List<?> stamp = List.of();
    private Instant outdatedAt = Instant.MAX;
    private @Nullable String lastError;

    /** Reads the file; the message of a failure is for operators. */
    RevocationLists(Path file) throws IOException {
        this.file = file;
        read();
    }

    /** Why the certificate is not accepted; null if it is. */
    @Nullable String refusal(PeerCertificate certificate) {
        Map<String, Set<BigInteger>> lists = revoked;
        List<PeerCertificate.Serial> chain = certificate.chain();
        if (!chain.isEmpty() && !lists.containsKey(chain.getFirst().issuer())) {
            return "security.crl-file has no list of the certificate's issuer";
        }
        for (PeerCertificate.Serial each : chain) {
            if (lists.getOrDefault(each.issuer(), Set.of()).contains(each.number())) {
                return "the certificate is revoked";
            }
        }
        return null;
    }

    FileInUse inUse() {
        return new FileInUse(file, digest, () -> new RevocationLists(file).digest);
    }

    /** True if the lists have changed. An unusable file, perhaps half written, changes nothing. */
    synchronized boolean poll() {
        if (Instant.now().isAfter(outdatedAt)) {
            LOG.warn("{}: a list was due for renewal at {}; it stays in use", file, outdatedAt);
            outdatedAt = Instant.MAX;
        }
        try {
            boolean changed = read();
            if (changed) {
                LOG.info("Read the revocation lists of {} issuers from {}", revoked.size(), file);
                lastError = null;
            }
            return changed;
        } catch (IOException e) {
            if (!Objects.equals(e.getMessage(), lastError)) {
                lastError = e.getMessage();
                LOG.warn("The revocation lists stay as they were: {}", lastError);
            }
            return false;
        }
    }

    private synchronized boolean read() throws IOException {
        byte[] content;
        try {
            BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
            List<?> next = Arrays.asList(now.lastModifiedTime(), now.size(), now.fileKey());
            if (next.equals(stamp)) {
                return false;
            }
            if (!now.isRegularFile() || now.size() > MAX_MEBIBYTES << 20) {
                throw new IOException("it is not a file of at most " + MAX_MEBIBYTES + " MiB");
            }
            content = Files.readAllBytes(file);
            stamp = next;
        } catch (IOException e) {
            throw new IOException(
                    file + ": cannot read the revocation lists: " + FileErrors.cause(e), e);
        }
        use(parse(content));
        return true;
    }

    /** PEM is split here: the JDK would skip a truncated last list, and refuse a certificate. */
    private List<CRL> parse(byte[] content) throws IOException {
        String[] blocks = new String(content, StandardCharsets.ISO_8859_1).split(BEGIN, -1);
        List<CRL> lists = new ArrayList<>();
        if (blocks.length == 1) {
            lists.addAll(decode(content));
        }
        for (int i = 1; i < blocks.length; i++) {
            if (!blocks[i].contains(END)) {
                throw new IOException(file + ": revocation list " + i + " is incomplete");
            }
            String block = BEGIN + blocks[i].substring(0, blocks[i].indexOf(END)) + END;
            lists.addAll(decode(block.getBytes(StandardCharsets.ISO_8859_1)));
        }
        return lists;
    }

    private Collection<? extends CRL> decode(byte[] content) throws IOException {
        String problem = file + ": not a certificate revocation list in PEM or DER";
        try {
            Collection<? extends CRL> lists =
                    CertificateFactory.getInstance("X.509")
                            .generateCRLs(new ByteArrayInputStream(content));
            if (lists.isEmpty()) {
                throw new IOException(problem);
            }
            return lists;
        } catch (GeneralSecurityException e) {
            throw new IOException(problem, e);
        }
    }

    private void use(Collection<? extends CRL> lists) {
        Map<String, Set<BigInteger>> next = new HashMap<>();
        outdatedAt = Instant.MAX;
        for (CRL each : lists) {
            X509CRL list = (X509CRL) each;
            Set<BigInteger> serials =
                    next.computeIfAbsent(
                            list.getIssuerX500Principal().getName(X500Principal.CANONICAL),
                            _ -> new HashSet<>());
            if (list.getRevokedCertificates() != null) {
                list.getRevokedCertificates()
                        .forEach(entry -> serials.add(entry.getSerialNumber()));
            }
            if (list.getNextUpdate() != null
                    && list.getNextUpdate().toInstant().isBefore(outdatedAt)) {
                outdatedAt = list.getNextUpdate().toInstant();
            }
        }
        revoked = next;
        digest = digest(next);
    }

    /** An issuer without revocations is an entry too: without its list, its clients are refused. */
    private static Digest digest(Map<String, Set<BigInteger>> revoked) {
        List<List<String>> entries = new ArrayList<>();
        revoked.forEach((issuer, serials) -> {
            serials.forEach(serial -> entries.add(List.of(issuer, serial.toString())));
            if (serials.isEmpty()) {
                entries.add(List.of(issuer));
            }
        });
        return Digest.ofSet(entries.stream());
    }
}
