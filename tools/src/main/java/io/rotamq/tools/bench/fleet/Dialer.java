package io.rotamq.tools.bench.fleet;

import io.rotamq.tools.client.BrokerAddress;
import io.rotamq.tools.client.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLException;

/** Opens the connections of a fleet. */
final class Dialer {
    private final FleetSettings settings;
    private final Loop loop;
    private final Buffers buffers;
    private final List<InetSocketAddress> addresses = new ArrayList<>();
    private final Map<Integer, ClientHello> hellos = new HashMap<>();
    private int opened;

    Dialer(FleetSettings settings, Loop loop, Buffers buffers) throws IOException {
        this.settings = settings;
        this.loop = loop;
        this.buffers = buffers;
        for (Endpoint node : settings.nodes()) {
            BrokerAddress address = node.address();
            InetSocketAddress resolved = new InetSocketAddress(address.host(), address.port());
            if (resolved.isUnresolved()) {
                throw new IOException(address + ": cannot connect: unknown host");
            }
            addresses.add(resolved);
        }
    }

    /** Does the client's work for its next attempt in advance. */
    void prepare(int number, int node) throws SSLException {
        DeviceTls tls = settings.tls();
        if (tls != null) {
            hello(tls, number, node);
        }
    }

    private ClientHello hello(DeviceTls tls, int number, int node) throws SSLException {
        String host = settings.nodes().get(node).address().host();
        ClientHello hello = hellos.get(number);
        if (hello == null || hello.answered || !host.equals(hello.engine.getPeerHost())) {
            hello = new ClientHello(tls.engine(host, number), buffers);
            hellos.put(number, hello);
        }
        return hello;
    }

    /** Starts to connect; {@code number} tells the client's TLS session from those of others. */
    Transport open(Client client, int number, int node) throws IOException {
        SocketChannel socket = SocketChannel.open();
        try {
            socket.configureBlocking(false);
            socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
            List<InetAddress> sources = settings.sourceAddresses();
            if (!sources.isEmpty()) {
                socket.bind(new InetSocketAddress(sources.get(opened++ % sources.size()), 0));
            }
            socket.connect(addresses.get(node));
            SelectionKey key = loop.register(socket, SelectionKey.OP_CONNECT, client);
            DeviceTls tls = settings.tls();
            return tls == null
                    ? new Transport(socket, key)
                    : new TlsTransport(
                            socket,
                            key,
                            hello(tls, number, node),
                            buffers,
                            step -> loop.defer(client, step));
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }
}
