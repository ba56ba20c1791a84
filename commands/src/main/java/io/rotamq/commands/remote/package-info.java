/** What a command needs to call the admin API of a running broker. */
@NullMarked
package io.rotamq.commands.remote;

import org.jspecify.annotations.NullMarked;
