package io.rotamq.replication.raft;

import java.lang.reflect.Field;
import java.lang.reflect.Method;

/** Uses private members of Ratis, for the workarounds that its API does not allow. */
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

    static void call(Object owner, String name, Object argument) {
        try {
            Method method = owner.getClass().getDeclaredMethod(name, argument.getClass());
            method.setAccessible(true);
            method.invoke(owner, argument);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot call '" + name + "' in this version of Ratis", e);
        }
    }
}
