/** What all commands share: their forms, reaching a broker, and completion. */
package io.rotamq.commandline;
