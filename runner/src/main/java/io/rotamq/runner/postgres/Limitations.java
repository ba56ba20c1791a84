package io.rotamq.runner.postgres;

import static io.rotamq.tools.client.OptionValues.require;

import io.rotamq.formats.text.Tokens;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Names each parameter that is not honoured. One that decides the login or its protection is
 * refused, and any other gets a warning.
 */
final class Limitations {
    /** The driver's properties that the runner sets, whatever the URL says. */
    static final Map<String, String> FIXED =
            Map.of(
                    "stringtype", "unspecified",
                    // One statement for many jobs would behave differently, as in an upsert.
                    "reWriteBatchedInserts", "false",
                    // The simple protocol would put a job's values into the statement's text.
                    "preferQueryMode", "extended",
                    "protocolVersion", "3");

    private static final List<Keyword> OTHER_LOGINS =
            List.of(
                    Keyword.SCRAM_CLIENT_KEY,
                    Keyword.SCRAM_SERVER_KEY,
                    Keyword.OAUTH_ISSUER,
                    Keyword.OAUTH_CLIENT_ID,
                    Keyword.OAUTH_CLIENT_SECRET,
                    Keyword.OAUTH_SCOPE);

    /** The driver reads these only where it opens the connection itself. */
    private static final List<String> DRIVER_TRANSPORT =
            List.of("sslhostnameverifier", "sslpasswordcallback");

    private Limitations() {}

    /** Throws IllegalArgumentException with a message for the user. */
    static void refuse(Parameters given) {
        OTHER_LOGINS.forEach(each -> refuse(given.get(each) != null, each.key()));
        DRIVER_TRANSPORT.forEach(each -> refuse(given.ofDriver().containsKey(each), each));
        refuse(given.is(Keyword.GSSENCMODE, "require"), "gssencmode=require");
        refuse(Tokens.bool(given.get(Keyword.REPLICATION, "0")).orElse(true), "replication");
        refuse(
                !given.get(Keyword.MIN_PROTOCOL_VERSION, "3.0").equals("3.0"),
                "min_protocol_version above 3.0");
    }

    private static void refuse(boolean given, String parameter) {
        require(!given, "the database parameter " + parameter + " is not supported");
    }

    static List<String> warnings(Parameters given) {
        List<String> warnings = new ArrayList<>();
        if (given.hasSslShorthand()) {
            // In a JDBC URL, the same words ask for every check.
            warnings.add(
                    "ssl=true encrypts, but does not check the database's host name; write"
                            + " sslmode=verify-full or sslmode=require");
        }
        withoutEffect(given)
                .forEach(each -> warnings.add("the database parameter " + each + " has no effect"));
        for (Keyword each :
                List.of(Keyword.SSLROOTCERT, Keyword.SSLCRL, Keyword.SSLCERT, Keyword.PASSFILE)) {
            String file = given.get(each);
            if (file != null && !file.equals(Trust.SYSTEM) && !Files.isReadable(Path.of(file))) {
                warnings.add("the database's " + each.key() + " cannot be read: " + file);
            }
        }
        Stream.of(given.file(Keyword.PASSFILE, PasswordFile.DEFAULT), ClientKey.file(given))
                .filter(Limitations::isReadableByAll)
                .forEach(file -> warnings.add("every user can read " + file + "; use chmod 600"));
        return warnings;
    }

    private static List<String> withoutEffect(Parameters given) {
        List<String> names = new ArrayList<>();
        Stream.of(
                        Keyword.TCP_USER_TIMEOUT,
                        Keyword.SSLCOMPRESSION,
                        Keyword.SSLKEYLOGFILE,
                        Keyword.GSSDELEGATION)
                .filter(each -> !given.get(each, "0").equals("0"))
                .forEach(each -> names.add(each.key()));
        // Jobs are sent in UTF-8.
        if (!Tokens.fold(given.get(Keyword.CLIENT_ENCODING, "auto")).matches("auto|utf8|unicode")) {
            names.add(Keyword.CLIENT_ENCODING.key());
        }
        if (!Trust.verifies(given)) {
            Stream.of(Keyword.SSLCRL, Keyword.SSLCRLDIR)
                    .filter(each -> given.get(each) != null)
                    .forEach(each -> names.add(each.key() + ", without a root certificate,"));
        }
        given.ofDriver().entrySet().stream()
                .filter(each -> isOverridden(each.getKey(), each.getValue()))
                .forEach(each -> names.add(each.getKey()));
        return names;
    }

    private static boolean isOverridden(String name, String value) {
        return !FIXED.getOrDefault(name, value).equals(value)
                || name.matches("(ssl|gss)ResponseTimeout|hostRecheckSeconds");
    }

    /** libpq does not use such a file, but a mounted secret often cannot be given another mode. */
    private static boolean isReadableByAll(Path file) {
        try {
            Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(file);
            return Files.isRegularFile(file)
                    && permissions.contains(PosixFilePermission.OTHERS_READ);
        } catch (IOException | UnsupportedOperationException missingOrNotPosix) {
            return false;
        }
    }
}
