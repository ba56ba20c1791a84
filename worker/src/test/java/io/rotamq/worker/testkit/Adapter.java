package io.rotamq.worker.testkit;

import io.rotamq.worker.client.Connector;
import io.rotamq.worker.client.HiveMqConnector;
import io.rotamq.worker.client.PahoConnector;

/** The client libraries under test. */
public enum Adapter {
    HIVEMQ,
    PAHO;

    public Connector to(int port) {
        return this == HIVEMQ
                ? HiveMqConnector.to(Fixtures.HOST, port)
                : PahoConnector.to("tcp://" + Fixtures.HOST + ":" + port);
    }
}
