/** How a command reaches a broker: addresses, saved contexts, and waiting for an answer. */
@NullMarked
package io.rotamq.commands.connection;

import org.jspecify.annotations.NullMarked;
