package io.rotamq.replication.raft;

import java.lang.reflect.Field;

/** Reads private fields of Ratis, for the workarounds that its API does not allow. */
final class RatisInternals {

    private RatisInternals() {}

    static Object field(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Ratis keeps '" + name + "' elsewhere", e);
        }
    }
}
