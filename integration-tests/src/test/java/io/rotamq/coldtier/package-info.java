/** Streams that are offloaded to the cold tier. */
package io.rotamq.coldtier;
