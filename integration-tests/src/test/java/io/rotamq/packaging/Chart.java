package io.rotamq.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Renders the Helm chart as the release "mq". */
record Chart(String helm, Path directory) {
    static Chart in(Path directory) throws IOException, InterruptedException {
        // The installer's cache is in the home directory, which a Shell does not pass on.
        Process installer =
                new ProcessBuilder(Shell.SOURCES + "/scripts/install/kubernetes-tools", "helm")
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        String helm = installer.inputReader().readLine() + "/helm";
        assertThat(installer.waitFor()).as("needs Helm").isZero();
        return new Chart(helm, directory);
    }

    String render(String template, String values) throws IOException, InterruptedException {
        Files.writeString(directory.resolve("values.yaml"), values);
        Shell rendered =
                Shell.run(
                        directory,
                        "HOME=$PWD '%s' template mq '%s/deploy/helm' -f values.yaml -s templates/%s.yaml"
                                .formatted(helm, Shell.SOURCES, template));
        assertThat(rendered.status()).as(rendered.output()).isZero();
        return rendered.output();
    }
}
