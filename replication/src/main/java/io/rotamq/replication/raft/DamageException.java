package io.rotamq.replication.raft;

import java.io.IOException;
import java.nio.file.Path;

/** A replica's files no longer hold what was written, so trying again cannot help. */
final class DamageException extends IOException {
    DamageException(Path file, String finding) {
        super(file + " " + finding);
    }
}
