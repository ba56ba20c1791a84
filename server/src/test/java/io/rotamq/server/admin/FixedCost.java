package io.rotamq.server.admin;

import io.rotamq.api.http.Exchange;

/** A cost that does not depend on the body. */
record FixedCost(long bytes) implements Exchange.Cost {
    @Override
    public void add(byte[] block, int length) {}
}
