/** The jobs that a group's members work on: how many each may have, and how long they take. */
@NullMarked
package io.rotamq.core.workload;

import org.jspecify.annotations.NullMarked;
