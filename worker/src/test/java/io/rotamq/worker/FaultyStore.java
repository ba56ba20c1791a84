package io.rotamq.worker;

import io.rotamq.worker.event.Event;
import io.rotamq.worker.store.CheckpointStore;
import io.rotamq.worker.store.Lease;
import io.rotamq.worker.store.MemoryStore;
import io.rotamq.worker.store.StoreException;
import io.rotamq.worker.store.Transaction;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Makes a {@link MemoryStore} act as a database: effects roll back, and any call may fail. One
 * thread.
 */
final class FaultyStore {
    final MemoryStore memory = new MemoryStore();
    final List<Event> uncommitted = new ArrayList<>();
    private final BooleanSupplier fault;
    private final Consumer<Event> onCommit;

    FaultyStore(BooleanSupplier fault, Consumer<Event> onCommit) {
        this.fault = fault;
        this.onCommit = onCommit;
    }

    @SuppressWarnings("unchecked")
    CheckpointStore<Transaction> store() {
        return proxy(
                CheckpointStore.class,
                (self, method, arguments) -> {
                    if (method.getName().equals("rollsBackEffects")) {
                        return true;
                    }
                    maybeFail();
                    Object result = method.invoke(memory, arguments);
                    return result instanceof Lease<?> lease ? faulty(lease) : result;
                });
    }

    private Object faulty(Lease<?> lease) {
        uncommitted.clear();
        return proxy(
                Lease.class,
                (self, method, arguments) -> {
                    if (Set.of("park", "unparkBelow", "commit").contains(method.getName())) {
                        maybeFail();
                    }
                    Object result = method.invoke(lease, arguments);
                    if (method.getName().equals("commit")) {
                        uncommitted.forEach(onCommit);
                        maybeFail(); // The commit succeeded, but its reply is lost.
                    }
                    return result;
                });
    }

    private void maybeFail() {
        if (fault.getAsBoolean()) {
            throw new StoreException("injected", null);
        }
    }

    private static <P> P proxy(Class<P> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
