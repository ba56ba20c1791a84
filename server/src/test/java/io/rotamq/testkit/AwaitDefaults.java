package io.rotamq.testkit;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Gives a plain {@code await()} the patience of a client. JUnit finds it as a service. */
public final class AwaitDefaults implements BeforeAllCallback {
    @Override
    public void beforeAll(ExtensionContext context) {
        Awaitility.setDefaultTimeout(RawClient.PATIENCE);
    }
}
