/** A running broker: reloading, and a clock that jumps. */
package io.rotamq.running;
