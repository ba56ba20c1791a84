/** What the clients of a fault run saw, and the check of the guarantees against it. */
@NullMarked
package io.rotamq.bench.fault.history;

import org.jspecify.annotations.NullMarked;
