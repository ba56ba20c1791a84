package io.rotamq.server.cluster.folder;

import static io.rotamq.formats.tls.CertificateAuthority.BACKDATING;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.rotamq.formats.tls.CertificateAuthority;
import io.rotamq.formats.tls.PemReader;
import io.rotamq.server.security.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The file of a certificate that a node has issued to itself, and the dates of its successor. The
 * node cannot know whether its clock is right, so a successor also serves if it is not.
 */
record IssuedFile(List<X509Certificate> chain, Dates dates) {
    /** The first line, which readers of PEM skip. Release 1.1.0 wrote none. */
    private static final String ISSUED = "Issued at ";

    /**
     * @param issued by the clock of that time; the validity counts from here
     * @param start from when the certificate is valid
     */
    record Dates(Instant issued, Instant start) {
        static Dates first(Instant now) {
            return new Dates(now, now.minus(BACKDATING));
        }
    }

    /** Null if it is missing or damaged. */
    static @Nullable IssuedFile read(Path file) {
        try {
            List<X509Certificate> chain = PemReader.credentials(file, file, null).chain();
            Instant start = chain.getFirst().getNotBefore().toInstant();
            String line = Files.readAllLines(file, ISO_8859_1).getFirst();
            Instant issued =
                    line.startsWith(ISSUED)
                            ? Instant.parse(line.substring(ISSUED.length()))
                            : start.plus(BACKDATING);
            return new IssuedFile(chain, new Dates(issued, start));
        } catch (IOException | DateTimeParseException e) {
            return null;
        }
    }

    static void write(Path file, Dates dates, String pem) throws IOException {
        Files.createDirectories(Objects.requireNonNull(file.toAbsolutePath().getParent()));
        SecretFile.write(file, ISSUED + dates.issued() + "\n" + pem);
    }

    Instant end() {
        return chain.getFirst().getNotAfter().toInstant();
    }

    /**
     * The present dates until a third of the validity has passed, so also while the clock is
     * behind. Later ones begin by the time of this certificate's issue, in case the clock is ahead.
     */
    Dates nextDates(Instant now, Duration validity, CertificateAuthority ca) {
        // The CA's end may have cut it short.
        Duration life = Collections.min(List.of(validity, Duration.between(dates.issued, end())));
        if (now.isBefore(dates.issued.plus(life.dividedBy(3)))) {
            return dates;
        }
        // A time before the CA's own start was that of a wrong clock.
        Instant caStart = ca.own().certificate().getNotBefore().toInstant();
        Instant reached = Collections.max(List.of(dates.issued, caStart));
        return new Dates(now, Collections.min(List.of(now.minus(BACKDATING), reached)));
    }
}
