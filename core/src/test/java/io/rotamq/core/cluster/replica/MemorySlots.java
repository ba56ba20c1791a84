package io.rotamq.core.cluster.replica;

import io.rotamq.core.port.Log;
import io.rotamq.core.port.MemoryLog;
import io.rotamq.core.port.MemoryStore;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * The {@link Slots} of a simulated cluster. The test chooses the leaders; writes commit one at a
 * time, in {@link #step}.
 */
public final class MemorySlots {
    private final RandomGenerator random;
    private final Term[] terms;
    private final Map<String, MemoryLog> logs = new TreeMap<>();
    private final Map<String, Slots.Listener> listeners = new TreeMap<>();
    private final List<Term> deposed = new ArrayList<>();
    private long epochs;
    private boolean quorum = true;
    private boolean shortReads;

    public MemorySlots(int count, RandomGenerator random) {
        this.terms = new Term[count];
        this.random = random;
    }

    /** The port of a new process of a node. */
    public Slots join(String node) {
        return new Slots() {
            @Override
            public void start(Listener listener) {
                listeners.put(node, listener);
            }

            @Override
            public int count() {
                return terms.length;
            }

            @Override
            public String leader(int slot) {
                return MemorySlots.this.leader(slot);
            }
        };
    }

    public String leader(int slot) {
        return terms[slot] == null ? null : terms[slot].node;
    }

    public boolean hasStarted(String node) {
        return listeners.containsKey(node);
    }

    /** Without a quorum, requests wait. */
    public void quorum(boolean present) {
        quorum = present;
    }

    public void shortenReads(boolean shortened) {
        shortReads = shortened;
    }

    /** The log as it is committed in a slot; empty if it was never opened there. */
    public MemoryLog log(int slot, String name) {
        return logs.getOrDefault(slot + ":" + name, new MemoryLog());
    }

    /** Copies a slot as a backup does; the result puts that copy back. */
    public Runnable backUp(int slot) {
        Map<String, MemoryLog> copy = new TreeMap<>();
        logs.forEach((name, log) -> {
            if (name.startsWith(slot + ":")) {
                copy.put(name, log.crash());
            }
        });
        return () -> {
            wipe(slot);
            logs.putAll(copy);
        };
    }

    /** Empties a slot, as giving up its last replica does. */
    public void wipe(int slot) {
        logs.keySet().removeIf(name -> name.startsWith(slot + ":"));
    }

    /** Records and cursors in all logs. */
    public int size() {
        return logs.values().stream().mapToInt(MemoryLog::size).sum();
    }

    /** Replaces a leader, which learns of it only at {@link #tellDeposed} or its next election. */
    public void elect(int slot, String node) {
        depose(slot);
        List.copyOf(deposed).stream()
                .filter(each -> each.node.equals(node) && each.leadership.slot() == slot)
                .forEach(Term::revoke);
        terms[slot] = new Term(slot, node);
        terms[slot].listener.elected(terms[slot].leadership);
    }

    /** Moves a slot in an orderly way, unless it is moving already. */
    public void transfer(int slot, String node) {
        Term old = terms[slot];
        if (old.resigning) {
            return;
        }
        old.resigning = true;
        old.listener.resigning(
                old.leadership,
                () -> {
                    if (terms[slot] == old) {
                        elect(slot, hasStarted(node) ? node : old.node);
                        old.revoke();
                    }
                });
    }

    public void tellDeposed() {
        List.copyOf(deposed).forEach(Term::revoke);
    }

    public void crash(String node) {
        listeners.remove(node);
        IntStream.range(0, terms.length)
                .filter(slot -> node.equals(leader(slot)))
                .forEach(this::depose);
    }

    /** Serves one request; false if there is none. */
    public boolean step() {
        int first = random.nextInt(terms.length);
        for (int i = 0; quorum && i < terms.length; i++) {
            Term term = terms[(first + i) % terms.length];
            if (term != null && !term.pending.isEmpty()) {
                term.pending.remove().perform(true);
                return true;
            }
        }
        return false;
    }

    /** A prefix of the pending writes survives, and their writer is told that all failed. */
    private void depose(int slot) {
        Term old = terms[slot];
        terms[slot] = null;
        if (old != null) {
            old.pending.stream()
                    .limit(random.nextInt(old.pending.size() + 1))
                    .forEach(call -> call.perform(false));
            deposed.add(old);
        }
    }

    /** A read with a bound on bytes may end early; a move's pages then end anywhere. */
    private Object[] shortened(Method method, Object[] arguments) {
        boolean bounded =
                method.getName().equals("scanRows")
                        || (method.getName().equals("read") && arguments.length == 4);
        if (shortReads && bounded) {
            arguments[1] = Math.min((int) arguments[1], 1 + random.nextInt(20));
        }
        return arguments;
    }

    private static <T> T proxy(Class<T> type, BiConsumer<Method, Object[]> handler) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (self, method, arguments) -> {
                            if (method.getName().equals("untiered")) {
                                return self;
                            }
                            if (arguments == null && method.isDefault()) {
                                return InvocationHandler.invokeDefault(self, method);
                            }
                            handler.accept(method, arguments);
                            return null;
                        }));
    }

    /** A call of a {@link Log}, whose last argument is always the callback. */
    private record Call(MemoryLog log, Method method, List<Object> arguments) {
        void perform(boolean answered) {
            Object[] passed = arguments.toArray();
            int last = passed.length - 1;
            if (!answered) {
                passed[last] = proxy(method.getParameterTypes()[last], (_, _) -> {});
            }
            try {
                method.invoke(log, passed);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
            log.run();
        }

        void fail() {
            MemoryLog broken = new MemoryLog();
            broken.fail("the term has ended");
            new Call(broken, method, arguments).perform(true);
        }
    }

    private final class Term {
        final String node;
        final Slots.Listener listener;
        final Slots.Leadership leadership;
        final Deque<Call> pending = new ArrayDeque<>();
        boolean resigning;
        boolean revoked;

        Term(int slot, String node) {
            this.node = node;
            this.listener = listeners.get(node);
            this.leadership = new Slots.Leadership(slot, ++epochs, new MemoryStore(), this::open);
        }

        private Log open(String name) {
            MemoryLog log =
                    logs.computeIfAbsent(leadership.slot() + ":" + name, _ -> new MemoryLog());
            return proxy(
                    Log.class,
                    (method, arguments) -> {
                        Call call = new Call(log, method, List.of(shortened(method, arguments)));
                        if (revoked) {
                            call.fail();
                        } else {
                            pending.add(call);
                        }
                    });
        }

        void revoke() {
            if (deposed.remove(this)) {
                revoked = true;
                pending.forEach(Call::fail);
                listener.revoked(leadership);
            }
        }
    }
}
