package io.rotamq.worker.client;

import java.time.Duration;

/** The CONNECT fields that a worker sets. */
public record SessionOptions(String clientId, int receiveMaximum, Duration sessionExpiry) {}
