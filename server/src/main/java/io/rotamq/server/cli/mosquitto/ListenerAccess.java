package io.rotamq.server.cli.mosquitto;

import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Who a Mosquitto listener lets in, and under which ACL. */
record ListenerAccess(boolean anonymous, @Nullable Path passwordFile, @Nullable Path aclFile) {
    static final ListenerAccess OPEN = new ListenerAccess(true, null, null);

    /** Whether the other policy allows nothing that this one denies. */
    boolean includes(ListenerAccess other) {
        return equals(OPEN)
                || ((anonymous || !other.anonymous)
                        && Objects.equals(passwordFile, other.passwordFile)
                        && (aclFile == null || aclFile.equals(other.aclFile)));
    }
}
