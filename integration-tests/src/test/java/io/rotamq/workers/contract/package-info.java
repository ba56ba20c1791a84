/** The same scenarios for the runner and for the packages in Python and Node.js. */
package io.rotamq.workers.contract;
