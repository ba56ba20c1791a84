package io.rotamq.tools.qualify.report;

/** A change in a client's connection or subscriptions, in microseconds since the check began. */
public record ClientEvent(long micros, String client, String event) {}
