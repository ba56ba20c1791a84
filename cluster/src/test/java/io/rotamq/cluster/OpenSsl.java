package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Self-signed certificates for 127.0.0.1 whose keys are in OpenSSL's traditional formats. */
final class OpenSsl {
    private OpenSsl() {}

    static Pem pkcs1(Path directory, String name) throws IOException {
        run(directory, "genrsa -traditional -out " + name + ".key 2048");
        return certify(directory, name);
    }

    static Pem sec1(Path directory, String name, String curve) throws IOException {
        run(directory, "ecparam -genkey -name " + curve + " -out " + name + ".key");
        return certify(directory, name);
    }

    private static Pem certify(Path directory, String name) throws IOException {
        String options = " -key %1$s.key -out %1$s.crt -subj /CN=%1$s".formatted(name);
        run(directory, "req -x509 -addext subjectAltName=IP:127.0.0.1" + options);
        return new Pem(directory.resolve(name + ".crt"), directory.resolve(name + ".key"));
    }

    static void run(Path directory, String arguments) throws IOException {
        Process process =
                new ProcessBuilder(("openssl " + arguments).split(" ", -1))
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = process.inputReader(StandardCharsets.UTF_8).readAllAsString();
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
    }
}
