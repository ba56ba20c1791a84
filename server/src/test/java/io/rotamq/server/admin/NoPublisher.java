package io.rotamq.server.admin;

import io.rotamq.core.Submissions;
import io.rotamq.mqtt.Publish;
import io.rotamq.server.admin.publish.HttpPublisher;

/** A broker at which nobody publishes. */
public final class NoPublisher implements HttpPublisher {
    @Override
    public Limits limits() {
        return new Limits(1_024, 2, true);
    }

    @Override
    public void submit(Publish publish, Submissions.Answer answer) {
        throw new UnsupportedOperationException();
    }
}
