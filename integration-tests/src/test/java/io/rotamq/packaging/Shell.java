package io.rotamq.packaging;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The outcome of a bash script, with standard output and error together. */
record Shell(int status, String output) {
    /** The source tree; tests run in their module's directory. */
    static final Path SOURCES = Path.of("").toAbsolutePath().getParent();

    /** Runs it with an environment of only PATH. Passed as a file, it keeps its UTF-8. */
    static Shell run(Path directory, String script) throws IOException, InterruptedException {
        Path file = Files.writeString(Files.createTempFile(directory, "script", ".sh"), script);
        ProcessBuilder builder = new ProcessBuilder("bash", "-e", file.toString());
        builder.environment().keySet().removeIf(name -> !name.equals("PATH"));
        Process process = builder.directory(directory.toFile()).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Shell(process.waitFor(), output);
    }
}
