package io.rotamq.worker.gate;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.Lease;
import io.rotamq.worker.store.Transaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Admits records by their devices' sequence numbers, with a {@link DeviceGate} for each device. */
final class SequenceAdmission<T extends Transaction> implements Committer.Admission<T> {
    /** Latest-state mode compares generations, so it keeps one checkpoint for all of them. */
    private static final long ALL_GENERATIONS = -1;

    private final GateSettings settings;
    private final List<DeviceKey> keys;
    private final List<DeviceGate<T>> devices;

    /** The keys are those of the lease, sorted. */
    SequenceAdmission(GateSettings settings, Lease<T> lease, List<DeviceKey> keys) {
        this.settings = settings;
        this.keys = keys;
        devices = new ArrayList<>(keys.size());
        for (DeviceKey key : keys) {
            devices.add(new DeviceGate<>(settings, lease, key));
        }
    }

    static DeviceKey key(GateSettings settings, Event event) {
        return settings.mode() == GateSettings.Mode.LATEST_STATE
                ? new DeviceKey(event.device(), ALL_GENERATIONS)
                : event.key();
    }

    DeviceGate<T> device(DeviceKey key) {
        return devices.get(Collections.binarySearch(keys, key));
    }

    @Override
    public Outcome admit(Prepared<T> record) throws Exception {
        return device(key(settings, record.event)).admit(record);
    }

    @Override
    public List<Checkpoint> finish(List<Event> released) {
        List<Checkpoint> checkpoints = new ArrayList<>(devices.size());
        for (DeviceGate<T> device : devices) {
            checkpoints.add(device.finish(released));
        }
        return checkpoints;
    }

    @Override
    public void report(Reporter reporter) {
        for (DeviceGate<T> device : devices) {
            device.report(reporter);
        }
    }
}
