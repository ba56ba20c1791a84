/**
 * The subscription ledger: which subscription explains a delivery, and why a second copy arrived.
 */
@NullMarked
package io.rotamq.worker.ledger;

import org.jspecify.annotations.NullMarked;
