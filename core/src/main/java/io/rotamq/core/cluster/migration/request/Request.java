package io.rotamq.core.cluster.migration.request;

/** An exchange about a session with another node, by the identifier that its frames carry. */
public record Request(String node, long id) {}
