package io.rotamq.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryObjectStoreTest extends ObjectStoreContract {
    @TempDir Path root;

    @Override
    ObjectStore open() {
        return new DirectoryObjectStore(root);
    }

    @Test
    void treatsAMissingRootAsAnOutage() {
        ObjectStore objects = new DirectoryObjectStore(root.resolve("unmounted"));

        assertThatThrownBy(() -> objects.put("a/b", new byte[1]))
                .hasMessageContaining("does not exist");
        assertThatThrownBy(() -> objects.get("a/b", 0, 1)).isExactlyInstanceOf(IOException.class);
        assertThatThrownBy(() -> objects.delete("a/b")).isExactlyInstanceOf(IOException.class);
        assertThat(root).isEmptyDirectory();
    }

    @Test
    void deletesAPartialUploadAndItsEmptyDirectories() throws IOException {
        Files.createFile(Files.createDirectories(root.resolve("a/0")).resolve("x.partial"));

        open().delete("a/0/x");

        assertThat(root).isEmptyDirectory();
    }

    @Test
    void refusesAKeyOutsideTheRoot() throws IOException {
        ObjectStore objects =
                new DirectoryObjectStore(Files.createDirectory(root.resolve("inner")));

        assertThatThrownBy(() -> objects.put("../x", new byte[1])).hasMessageContaining("outside");
    }
}
