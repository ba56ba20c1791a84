package io.rotamq.replication.raft;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * The private members of Ratis that our workarounds need. Some are used only in a rare restart, so
 * all are resolved together, before a node starts any replica. Immutable.
 */
public final class RatisInternals {
    private final Field serverState;
    private final Method startAsPeer;
    private final Field updater;
    private final Field stopIndex;
    private final Field updaterState;
    private final Object stopped;
    private final Object failed;
    private final Field metaFile;
    private final Field metaFileWriter;

    private RatisInternals(ClassLoader loader) throws ReflectiveOperationException {
        Class<?> server = loader.loadClass("org.apache.ratis.server.impl.RaftServerImpl");
        serverState = field(server, "state", Object.class);
        startAsPeer = server.getDeclaredMethod("startAsPeer", RaftPeerRole.class);
        startAsPeer.setAccessible(true);
        updater = field(serverState.getType(), "stateMachineUpdater", Supplier.class);

        Class<?> updaterType = loader.loadClass("org.apache.ratis.server.impl.StateMachineUpdater");
        stopIndex = field(updaterType, "stopIndex", AtomicReference.class);
        updaterState = field(updaterType, "state", Enum.class);
        stopped = field(updaterState.getType(), "STOP", Enum.class).get(null);
        failed = field(updaterState.getType(), "EXCEPTION", Enum.class).get(null);

        Class<?> storage = loader.loadClass("org.apache.ratis.server.storage.RaftStorageImpl");
        metaFile = field(storage, "metaFile", Object.class);
        metaFileWriter = field(metaFile.getType(), "ref", AtomicReference.class);
    }

    private static Field field(Class<?> owner, String name, Class<?> type)
            throws NoSuchFieldException {
        for (Field field : owner.getDeclaredFields()) {
            if (field.getName().equals(name) && type.isAssignableFrom(field.getType())) {
                field.setAccessible(true);
                return field;
            }
        }
        throw new NoSuchFieldException(owner.getName() + "." + name);
    }

    /** Throws unless the Ratis that this loader has offers every member. */
    public static void check(ClassLoader loader) throws IOException {
        try {
            var _ = new RatisInternals(loader);
        } catch (ReflectiveOperationException e) {
            throw new IOException(
                    "cannot replicate with this version of Ratis, which lacks " + e.getMessage(),
                    e);
        }
    }

    /** After {@link #check}. */
    static RatisInternals resolve() {
        try {
            return new RatisInternals(RaftServer.class.getClassLoader());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Ratis lacks " + e.getMessage(), e);
        }
    }

    void startAsFollower(RaftServer.Division division) {
        try {
            startAsPeer.invoke(division, RaftPeerRole.FOLLOWER);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot call " + startAsPeer, e);
        }
    }

    /** The division's thread that applies committed entries. */
    Object updater(RaftServer.Division division) {
        return ((Supplier<?>) read(updater, read(serverState, division))).get();
    }

    @SuppressWarnings("unchecked")
    AtomicReference<Long> stopIndex(Object of) {
        return (AtomicReference<Long>) read(stopIndex, of);
    }

    boolean hasStopped(Object which) {
        return read(updaterState, which).equals(stopped);
    }

    boolean hasFailed(Object which) {
        return read(updaterState, which).equals(failed);
    }

    @SuppressWarnings("unchecked")
    void replaceMetadataFile(RaftStorage storage, RaftStorageMetadataFile writer) {
        ((AtomicReference<Object>) read(metaFileWriter, read(metaFile, storage))).set(writer);
    }

    private static Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new LinkageError("cannot read " + field, e);
        }
    }
}
