package io.rotamq.server.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UsersFileIT {
    private static final byte[] SECRET = "secret".getBytes(UTF_8);

    private Path file;

    @BeforeEach
    void writeAUser(@TempDir Path directory) throws IOException {
        file = directory.resolve("users");
        UsersFile.set(file, "alice", SECRET, 1);
    }

    private boolean accepts(String name, String password) throws IOException {
        Users users = Users.open(file);
        users.verify(name, password.getBytes(UTF_8));
        return users.isVerified(name, password.getBytes(UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"sha512", "sha512-pbkdf2"})
    void readsAndKeepsWhatMosquittoPasswdWrote(String hash) throws Exception {
        Files.delete(file);
        // The password goes through the shell, whose arguments do not depend on the JVM's locale.
        Process shell = new ProcessBuilder("sh", "-s", hash, file.toString()).start();
        try (OutputStream script = shell.getOutputStream()) {
            script.write("mosquitto_passwd -H $1 -c -b \"$2\" bob größe\n".getBytes(UTF_8));
        }
        assertThat(shell.waitFor()).as("exit status of mosquitto_passwd").isZero();
        UsersFile.set(file, "alice", SECRET, 1);

        assertThat(accepts("bob", "größe")).isTrue();
        assertThat(accepts("bob", "grösse")).isFalse();
        assertThat(accepts("alice", "secret")).isTrue();
    }

    @Test
    void readsArgon2id() throws IOException {
        // printf geheim | argon2 saltsaltsalt -id -t 2 -k 19456 -p 1 -l 64 -e
        Files.writeString(
                file,
                "bob:$argon2id$v=19$m=19456,t=2,p=1$c2FsdHNhbHRzYWx0$"
                        + "fuLQsr74AxHi78wFIm29L10fe3iamEmtnmmFmVfR6L9dgONe4B"
                        + "ZObP1hpusH8nxP572I2S2PKXyHK2MHrAQWKw");

        assertThat(accepts("bob", "geheim")).isTrue();
        assertThat(accepts("bob", "Geheim")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$7$101$AAAA$AAAA",
                "$6$!$!",
                "$2y$10$abc",
                "$argon2id$v=19$m=9999999,t=1,p=1$AAAAAAAAAAAA$AAAAAAAAAAAAAAAAAAAAAAAA"
            })
    void namesTheLineOfAnUnusableHash(String hash) throws IOException {
        Files.writeString(file, "\nbob:" + hash);

        assertThatThrownBy(() -> UsersFile.read(file))
                .hasMessageContainingAll("users:2: ", "set the password again");
    }

    @Test
    void readsWhatEditorsLeaveBehind() throws IOException {
        Files.writeString(
                file, "\uFEFF" + Files.readString(file).strip() + " \u00A0\r\n \r\n  # note\r\n");

        assertThat(accepts("alice", "secret")).isTrue();
    }

    @Test
    void aNewPasswordKeepsCommentsModeAndSymbolicLink() throws IOException {
        Files.writeString(file, "# workers\n\n" + Files.readString(file) + "# end");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        Path link = Files.createSymbolicLink(file.resolveSibling("link"), file);

        UsersFile.set(link, "alice", SECRET, 7);

        assertThat(link).isSymbolicLink();
        assertThat(file).content().matches("# workers\n\nalice:pbkdf2-sha512:7:\\S+\n# end\n");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-r-----");
    }

    @Test
    void aPasswordSetByRootKeepsOwnerAndGroup() throws IOException {
        assumeTrue(Files.getAttribute(file, "unix:uid").equals(0), "only root can change owners");
        Files.setAttribute(file, "unix:uid", 1883);
        Files.setAttribute(file, "unix:gid", 1884);

        UsersFile.set(file, "bob", SECRET, 1);

        assertThat(Files.readAttributes(file, "unix:uid,gid"))
                .containsEntry("uid", 1883)
                .containsEntry("gid", 1884);
    }

    @Test
    void verifiedPasswordsStayCachedWhenOtherUsersChangeAndOnReload() throws IOException {
        Users users = Users.open(file);
        users.verify("alice", SECRET);

        UsersFile.set(file, "bob", SECRET, 1);

        assertThat(users.poll()).isFalse();
        assertThat(users.find("bob")).isNotNull();
        assertThat(Users.open(file, users).isVerified("alice", SECRET)).isTrue();
    }

    @Test
    void aFileCaughtHalfWrittenRevokesNobody() throws IOException {
        Users users = Users.open(file);
        String whole = Files.readString(file);

        Files.writeString(file, "");
        assertThat(users.poll()).isFalse();
        assertThat(users.find("alice")).isNotNull();
        Files.writeString(file, whole);
        assertThat(users.poll()).isFalse();
    }
}
