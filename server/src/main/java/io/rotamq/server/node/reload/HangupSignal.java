package io.rotamq.server.node.reload;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import org.slf4j.LoggerFactory;

/**
 * Handles SIGHUP, which otherwise stops the JVM. {@code sun.misc.Signal} is the JDK's only API for
 * this (JEP 260). It is called by reflection because javac's warning about it cannot be suppressed.
 */
public final class HangupSignal {
    private static final int SIGHUP = 1;

    private HangupSignal() {}

    /** Runs the action on a new daemon thread for each signal; logs a warning if it cannot. */
    public static void handle(Runnable action) {
        try {
            Class<?> signalType = Class.forName("sun.misc.Signal");
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            MethodHandle run =
                    MethodHandles.publicLookup()
                            .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
                            .bindTo(action);
            Object handler =
                    MethodHandleProxies.asInterfaceInstance(
                            handlerType, MethodHandles.dropArguments(run, 0, signalType));
            Object signal = signalType.getConstructor(String.class).newInstance("HUP");
            Method handle = signalType.getMethod("handle", signalType, handlerType);
            Object previous = handle.invoke(null, signal, handler);
            if (handlerType.getField("SIG_IGN").get(null).equals(previous)) {
                stopIgnoring();
                handle.invoke(null, signal, handler);
            }
        } catch (ReflectiveOperationException e) {
            LoggerFactory.getLogger(HangupSignal.class)
                    .warn(
                            "SIGHUP will not reload the configuration: {}",
                            String.valueOf(e.getCause() == null ? e : e.getCause()));
        }
    }

    /** The JVM installs no handler for a signal that it inherited as ignored, as under nohup. */
    @SuppressWarnings("restricted")
    private static void stopIgnoring() {
        Linker linker = Linker.nativeLinker();
        MethodHandle signal =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("signal"),
                        FunctionDescriptor.of(
                                ValueLayout.ADDRESS, ValueLayout.JAVA_INT, ValueLayout.ADDRESS));
        MethodHandle restoreDefault =
                MethodHandles.insertArguments(signal, 0, SIGHUP, MemorySegment.NULL);
        MethodHandleProxies.asInterfaceInstance(Runnable.class, restoreDefault).run();
    }
}
