/** Benchmarks of the worker library, run by scripts/measure-worker. */
@NullMarked
package io.rotamq.bench.worker;

import org.jspecify.annotations.NullMarked;
