package io.rotamq.server.security.record;

import io.rotamq.core.connection.access.PeerCertificate;
import java.math.BigInteger;
import java.time.Instant;

/**
 * A device certificate that the broker has issued. Its record is named by the serial number, which
 * is random and so tells CAs apart too; the value is the state, the time of issue and the name.
 */
public record IssuedCertificate(AccessRecord record, boolean revoked, long issuedAt, String name) {
    private static final String VALID = "valid";
    private static final String REVOKED = "revoked";

    public static IssuedCertificate of(AccessRecord record) {
        String[] fields = record.value().split(" ", 3);
        return new IssuedCertificate(
                record, !fields[0].equals(VALID), Long.parseLong(fields[1]), fields[2]);
    }

    public static String value(boolean revoked, long issuedAt, String name) {
        return (revoked ? REVOKED : VALID) + " " + issuedAt + " " + name;
    }

    /** In hexadecimal digits, as OpenSSL prints it but for the case. */
    public static String serial(BigInteger number) {
        return number.toString(16);
    }

    public static boolean isRevoked(PeerCertificate certificate, AccessRecords records) {
        if (certificate.chain().isEmpty()) {
            return false;
        }
        AccessRecord record =
                records.find(
                        AccessRecord.CERTIFICATE, serial(certificate.chain().getFirst().number()));
        return record != null && of(record).revoked();
    }

    public String serial() {
        return record.name();
    }

    public Instant expiresAt() {
        return Instant.ofEpochMilli(record.endsAt());
    }

    /** Whether it lets its device in at that time. */
    public boolean isValid(long wallMillis) {
        return !revoked && wallMillis < record.endsAt();
    }
}
