/** Starts etcd and broker processes for tests and benchmarks. Not shipped. */
@NullMarked
package io.rotamq.launcher;

import org.jspecify.annotations.NullMarked;
