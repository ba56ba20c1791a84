package io.rotamq.core;

import io.rotamq.mqtt.ReasonCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** A connection that notes in words what it is sent, so that a test can compare lists. */
public abstract class RecordingConnection extends FakeConnection {
    public final List<String> received = new ArrayList<>();

    protected RecordingConnection(IntFunction<Shard> shards, int shard) {
        super(shards, shard);
    }

    /** What arrived since this was asked for last. */
    public final List<String> news() {
        List<String> news = List.copyOf(received);
        received.clear();
        return news;
    }

    protected static String name(String packet, int id, ReasonCode code) {
        return (code.isError() ? "NO " + packet : packet) + " " + id;
    }
}
