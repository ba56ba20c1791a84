package io.rotamq.config.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.formats.address.Peer;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The default of {@code cluster.node}. */
class ThisHostTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    n2 | n1=192.0.2.1,n2=192.0.2.2 | n2
                    N2.example.com | n1=192.0.2.1,n2=192.0.2.2 | n2
                    mq-1 | a=mq-0.mq.svc,b=mq-1.mq.svc | b
                    cloud-7 | n1=192.0.2.1,n2=192.0.2.7 | n2
                    cloud-7.example.com | n1=192.0.2.1,n2=192.0.2.2 | cloud-7
                    192 | n1=192.0.2.1 | 192
                    laptop | n1=127.0.0.1,n2=127.0.0.1:7893 | laptop
                    """)
    void aHostFindsItselfByNameOrAddress(String host, String peers, String node) {
        assertThat(
                        new ThisHost(host, List.of(InetAddress.ofLiteral("192.0.2.7")))
                                .nodeName(Peer.parseAll(peers)))
                .isEqualTo(node);
    }
}
