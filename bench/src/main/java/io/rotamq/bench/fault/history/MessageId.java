package io.rotamq.bench.fault.history;

/** Identifies a message: its topic is the key and its payload the sequence number. */
public record MessageId(String key, long sequence) {
    @Override
    public String toString() {
        return key + "#" + sequence;
    }
}
