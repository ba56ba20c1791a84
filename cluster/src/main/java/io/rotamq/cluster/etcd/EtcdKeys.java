package io.rotamq.cluster.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.rotamq.core.cluster.registry.Registry.Entry;

/**
 * Maps registry keys to etcd keys under the cluster's prefix. The prefix also holds one
 * <em>fence</em> key per process, which rejects stale writes and is hidden from watchers.
 * Immutable.
 */
public final class EtcdKeys {
    private static final String FENCES = "fence\0";

    private final ByteString prefix;
    private final ByteString fences;

    public EtcdKeys(String prefix) {
        this.prefix = ByteString.copyFromUtf8(prefix);
        this.fences = ByteString.copyFromUtf8(prefix + FENCES);
    }

    ByteString fence(String process) {
        return fences.concat(ByteString.copyFromUtf8(process));
    }

    boolean isFence(ByteString key) {
        return key.startsWith(fences);
    }

    ByteString bytes(String key) {
        return prefix.concat(ByteString.copyFromUtf8(key));
    }

    String text(ByteString key) {
        return key.substring(prefix.size()).toStringUtf8();
    }

    Entry entry(KeyValue pair) {
        return new Entry(
                text(pair.getKey()),
                pair.getValue().toStringUtf8(),
                pair.getCreateRevision(),
                pair.getModRevision());
    }

    public ByteString first() {
        return prefix;
    }

    /** The exclusive end of the prefix's range; a zero byte, as etcd expects, if it has no end. */
    public ByteString end() {
        byte[] bytes = prefix.toByteArray();
        for (int i = bytes.length - 1; i >= 0; i--) {
            if (bytes[i] != (byte) 0xff) {
                bytes[i]++;
                return ByteString.copyFrom(bytes, 0, i + 1);
            }
        }
        return ByteString.copyFrom(new byte[1]);
    }

    /** The smallest key greater than this one. */
    static ByteString after(ByteString key) {
        return key.concat(ByteString.copyFrom(new byte[1]));
    }
}
