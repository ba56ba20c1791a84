package io.rotamq.commands.access;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.formats.text.FileErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The three files that a device needs: its key, its certificate chain, and the CAs to trust. */
final class DeviceFiles {
    private final NewFile key;
    private final NewFile certificate;
    private final Path base;
    private Path authorities;

    /**
     * @param base the path of the key and the certificate, without their extensions
     * @param authorities the file of CAs that the devices of one directory share
     */
    DeviceFiles(NewFile key, NewFile certificate, Path base, Path authorities) {
        this.key = key;
        this.certificate = certificate;
        this.base = base;
        this.authorities = authorities;
    }

    /** Writes the broker's answer, and returns it without the key. */
    JsonNode save(JsonNode issued, CommandContext context) throws AdminClient.Failed {
        try {
            key.append(issued.path("private-key").asString());
            certificate.append(issued.path("certificate").asString());
            saveAuthorities(issued.path("ca").asString(), context);
            return ((ObjectNode) issued).without("private-key");
        } catch (IOException e) {
            throw new AdminClient.Failed(FileErrors.describe(e), ExitStatus.FAILED);
        }
    }

    private void saveAuthorities(String pem, CommandContext context) throws IOException {
        if (Files.exists(authorities)) {
            if (hasAll(Files.readString(authorities, StandardCharsets.ISO_8859_1), pem)) {
                return;
            }
            Path own = Path.of(base + ".ca.pem");
            context.warn(
                    "%s lacks a CA of this broker, and was kept; give the device %s instead"
                            .formatted(authorities, own));
            authorities = own;
        }
        try (NewFile file = NewFile.readable(authorities)) {
            file.append(pem);
        }
    }

    /** In any order, and whatever the line breaks. */
    private static boolean hasAll(String file, String pem) {
        String present = file.replaceAll("\\s", "");
        return Stream.of(pem.replaceAll("\\s", "").split("-----[A-Z]+-----", -1))
                .allMatch(present::contains);
    }

    String names() {
        return "%1$s.pem, %1$s.key and %2$s".formatted(base, authorities);
    }
}
