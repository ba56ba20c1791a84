/** Starts etcd and broker processes for tests and benchmarks. Not shipped. */
@NullMarked
package io.rotamq.testkit.process;

import org.jspecify.annotations.NullMarked;
