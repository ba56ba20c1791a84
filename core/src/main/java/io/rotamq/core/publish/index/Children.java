package io.rotamq.core.publish.index;

/** The children of a node that has any: a single node, or a fork to several. */
sealed interface Children<V> permits TrieNode, Fork {}
