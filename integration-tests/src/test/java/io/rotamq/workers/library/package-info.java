/** The Java worker library on durable groups, and the command for its stopped devices. */
package io.rotamq.workers.library;
