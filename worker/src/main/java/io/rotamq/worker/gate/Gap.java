package io.rotamq.worker.gate;

import io.rotamq.worker.event.DeviceKey;

/** The missing records {@code first} to {@code last} of a device, both inclusive. */
public record Gap(DeviceKey key, long first, long last) {}
