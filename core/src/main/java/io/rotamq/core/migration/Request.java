package io.rotamq.core.migration;

/** An exchange about a session with another node, by the identifier that its frames carry. */
record Request(String node, long id) {}
