package io.rotamq.api;

import java.util.List;
import java.util.SortedMap;

/** The answers to a {@link NodeQuery} by node name, and the nodes that gave none. */
public record Answers<A>(SortedMap<String, A> byNode, List<String> unreachable) {}
