/**
 * What all nodes agree on: the port of the registry, its keys and values, and what this node
 * announces there.
 */
@NullMarked
package io.rotamq.core.registry;

import org.jspecify.annotations.NullMarked;
