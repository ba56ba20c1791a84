package io.rotamq.bench;

import io.rotamq.core.plaingroup.strategy.ConnectionDetails;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Recipient;
import io.rotamq.core.session.flow.Window;

/** The session of a connected worker, with a window of 100. */
final class WorkerSession implements Recipient {
    private final String clientId;
    private final Window window = new Window();
    private final ConnectionDetails connectionDetails =
            new ConnectionDetails("192.0.2.1:40000", 100);

    WorkerSession(String clientId) {
        this.clientId = clientId;
        window.open(100);
    }

    @Override
    public String clientId() {
        return clientId;
    }

    @Override
    public int shard() {
        return 0;
    }

    @Override
    public Window window() {
        return window;
    }

    @Override
    public boolean isOnline() {
        return true;
    }

    @Override
    public ConnectionDetails connectionDetails() {
        return connectionDetails;
    }

    @Override
    public boolean isPersistent() {
        return false;
    }

    @Override
    public boolean fits(Message message, Grant grant) {
        return true;
    }
}
