package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.process.EtcdProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The operator's tool, pointed at a test's etcd. */
record Etcdctl(EtcdProcess etcd) {
    record Result(int status, String output) {}

    String run(String... arguments) {
        Result result = attempt(arguments);
        assertThat(result.status()).as(result.output()).isZero();
        return result.output();
    }

    Result attempt(String... arguments) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "etcdctl",
                                "--command-timeout=30s",
                                "--endpoints=" + etcd.endpoint()));
        command.addAll(List.of(arguments));
        try {
            Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = process.inputReader(StandardCharsets.UTF_8).readAllAsString();
            return new Result(process.onExit().join().exitValue(), output);
        } catch (IOException e) {
            throw new UncheckedIOException("etcdctl (Debian: etcd-client)", e);
        }
    }
}
