package io.rotamq.server.node.tuning;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Returns unused heap to the operating system when the {@link TrimSchedule} says so. G1 shrinks the
 * heap only in a marking cycle, which a lightly loaded broker never reaches. Its own periodic cycle
 * would mark the whole heap of an idle broker again and again, and a permanently low free ratio
 * would slow a saturated one. Runs on its own thread.
 */
public final class HeapTrimmer implements AutoCloseable {

    private static final String MAXIMUM_FREE = "MaxHeapFreeRatio";

    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("rotamq-heap-trimmer").daemon().factory());
    private final TrimSchedule schedule = new TrimSchedule();

    private HeapTrimmer() {}

    /** Starts to watch the heap of this process. */
    public static HeapTrimmer start() {
        HeapTrimmer trimmer = new HeapTrimmer();
        long period = TrimSchedule.PERIOD.toMillis();
        var _ =
                trimmer.timer.scheduleWithFixedDelay(
                        trimmer::check, period, period, TimeUnit.MILLISECONDS);
        return trimmer;
    }

    private void check() {
        long allocated =
                ManagementFactory.getPlatformMXBean(ThreadMXBean.class)
                        .getTotalThreadAllocatedBytes();
        if (schedule.isDue(allocated, heap().getCommitted())) {
            long start = System.nanoTime();
            if (trim()) {
                schedule.trimmed(heap().getCommitted(), System.nanoTime() - start);
            } else {
                close();
            }
        }
    }

    /**
     * Runs a concurrent cycle that shrinks the heap. Returns false, having done nothing, if the
     * cycle would stop the broker or the operator has chosen how much may stay free.
     */
    static boolean trim() {
        HotSpotDiagnosticMXBean vm =
                ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);

        VMOption maximum = vm.getVMOption(MAXIMUM_FREE);
        if (!isOn(vm, "UseG1GC")
                || !isOn(vm, "ExplicitGCInvokesConcurrent")
                || isOn(vm, "DisableExplicitGC")
                || isChosen(maximum)) {
            return false;
        }
        if (heap().getCommitted() <= Long.parseLong(vm.getVMOption("MinHeapSize").getValue())) {
            return true; // -Xms leaves nothing to return
        }
        vm.setVMOption(MAXIMUM_FREE, vm.getVMOption("MinHeapFreeRatio").getValue());
        System.gc();
        vm.setVMOption(MAXIMUM_FREE, maximum.getValue());

        return true;
    }

    private static boolean isOn(HotSpotDiagnosticMXBean vm, String flag) {
        return Boolean.parseBoolean(vm.getVMOption(flag).getValue());
    }

    private static boolean isChosen(VMOption option) {
        return switch (option.getOrigin()) {
            case DEFAULT, ERGONOMIC, MANAGEMENT -> false;
            default -> true;
        };
    }

    private static MemoryUsage heap() {
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    }

    @Override
    public void close() {
        timer.shutdown();
    }
}
