package io.rotamq.bench.fault;

import io.rotamq.testkit.process.EtcdProcess;
import java.io.IOException;

/** The etcd of a testbed, which a fault can stop and empty. */
interface Etcd {
    void start() throws IOException;

    /** It stays down until {@link #start}. */
    void kill() throws IOException;

    /** Kills it and deletes its data. */
    void wipe() throws IOException;

    /** One process on a host of its own. */
    record External(EtcdProcess process) implements Etcd {
        @Override
        public void start() {
            process.start();
        }

        @Override
        public void kill() {
            process.kill();
        }

        @Override
        public void wipe() {
            process.wipe();
        }
    }
}
