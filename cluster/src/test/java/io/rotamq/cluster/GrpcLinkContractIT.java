package io.rotamq.cluster;

import io.rotamq.core.cluster.LinkContract;
import io.rotamq.core.cluster.link.Link;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;

/** The promises of the port on real sockets; one thread for each node, then several. */
class GrpcLinkContractIT extends LinkContract {
    private final Nodes nodes = new Nodes(1 << 20, 2);

    @AfterEach
    void closeTheNetwork() throws IOException {
        nodes.close();
    }

    @Override
    protected Link open(String node, long incarnation) {
        return nodes.open(node, incarnation);
    }

    @Override
    protected String address(String from, String to) {
        return nodes.address(from, to);
    }

    @Override
    protected void close(String node, Link link) {
        ((GrpcLink) link).close();
    }

    @Override
    protected void breakStream(String from, String to) {
        nodes.between(from, to).cut();
    }

    @Override
    protected void cut(String from, String to) {
        nodes.between(from, to).holdThere(true);
        nodes.between(to, from).holdBack(true);
    }

    @Override
    protected void heal(String from, String to) {
        nodes.between(from, to).holdThere(false);
        nodes.between(to, from).holdBack(false);
    }
}
