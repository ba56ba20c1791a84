package io.rotamq.worker.event;

/**
 * One numbered series of records.
 *
 * @param device 1 to 256 characters, without control characters
 * @param generation increased by the device whenever it restarts its numbering
 */
public record DeviceKey(String device, long generation) implements Comparable<DeviceKey> {
    private static final int MAX_LENGTH = 256;

    public DeviceKey {
        if (device.isEmpty() || device.length() > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    "a device name has 1 to " + MAX_LENGTH + " characters, not " + device.length());
        }
        for (int i = 0; i < device.length(); ) {
            int c = device.codePointAt(i);
            if (!Printable.isPrintable(c)) {
                throw new IllegalArgumentException(
                        "unprintable character in device name " + Printable.of(device));
            }
            i += Character.charCount(c);
        }
    }

    static boolean isValid(String device) {
        if (device.isEmpty() || device.length() > MAX_LENGTH) {
            return false;
        }
        for (int i = 0; i < device.length(); i = device.offsetByCodePoints(i, 1)) {
            if (!Printable.isPrintable(device.codePointAt(i))) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int compareTo(DeviceKey other) {
        int byDevice = device.compareTo(other.device);
        return byDevice != 0 ? byDevice : Long.compare(generation, other.generation);
    }

    @Override
    public String toString() {
        return device + "/" + generation;
    }
}
