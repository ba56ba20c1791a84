package io.rotamq.replication.raft;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;
import org.jspecify.annotations.Nullable;

/**
 * Resolves peer ids to their present addresses. An address in a Raft configuration changes only
 * with a quorum, which nodes that all restart at new ports never reach; so configurations hold
 * {@code rotamq:///ID}. The table is static as gRPC's registry is; ids are globally unique.
 */
public final class PeerResolver extends NameResolverProvider {
    private static final String SCHEME = "rotamq";
    private static final Map<String, Address> ADDRESSES = new ConcurrentHashMap<>();
    private static final Set<Lookup> LOOKUPS = ConcurrentHashMap.newKeySet();
    private static final PeerResolver INSTANCE = new PeerResolver();

    private record Address(String host, int port, long version) {}

    private PeerResolver() {}

    static void register() {
        NameResolverRegistry.getDefaultRegistry().register(INSTANCE);
    }

    static RaftPeer peer(String id) {
        return RaftPeer.newBuilder().setId(id).setAddress(SCHEME + ":///" + id).build();
    }

    /** Sets a peer's {@code host:port}, unless a higher version is known or it is malformed. */
    public static synchronized void update(String peer, String address, long version) {
        Address known = ADDRESSES.get(peer);
        if ((known != null && known.version() >= version) || !address.matches(".+:\\d{1,5}")) {
            return;
        }
        int colon = address.lastIndexOf(':');
        ADDRESSES.put(
                peer,
                new Address(
                        address.substring(0, colon).replaceAll("[\\[\\]]", ""),
                        Integer.parseInt(address.substring(colon + 1)),
                        version));
        LOOKUPS.stream().filter(lookup -> lookup.peer.equals(peer)).forEach(Lookup::refresh);
    }

    @Override
    public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
        return SCHEME.equals(target.getScheme()) ? new Lookup(target.getPath().substring(1)) : null;
    }

    @Override
    public String getDefaultScheme() {
        return SCHEME;
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return 0;
    }

    private static final class Lookup extends NameResolver {
        private final String peer;
        private final AtomicBoolean queued = new AtomicBoolean();
        private volatile @Nullable Listener2 listener;

        Lookup(String peer) {
            this.peer = peer;
        }

        @Override
        public String getServiceAuthority() {
            return SCHEME;
        }

        @Override
        public void start(Listener2 started) {
            listener = started;
            LOOKUPS.add(this);
            refresh();
        }

        @Override
        public void refresh() {
            if (!queued.getAndSet(true)) {
                Thread.startVirtualThread(this::resolve);
            }
        }

        private synchronized void resolve() {
            queued.set(false);
            Listener2 channel = Objects.requireNonNull(listener);
            Address address = ADDRESSES.get(peer);
            if (address == null) {
                channel.onError(
                        Status.UNAVAILABLE.withDescription("no address is known for " + peer));
                return;
            }
            try {
                channel.onResult(
                        ResolutionResult.newBuilder()
                                .setAddressesOrError(StatusOr.fromValue(endpoints(address)))
                                .build());
            } catch (UnknownHostException e) {
                channel.onError(Status.UNAVAILABLE.withCause(e));
            }
        }

        /** The authority is what TLS checks the peer's certificate against. */
        private static List<EquivalentAddressGroup> endpoints(Address address)
                throws UnknownHostException {
            String host =
                    address.host().contains(":") ? "[" + address.host() + "]" : address.host();
            Attributes authority =
                    Attributes.newBuilder()
                            .set(
                                    EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE,
                                    host + ":" + address.port())
                            .build();
            return Stream.of(InetAddress.getAllByName(address.host()))
                    .map(ip ->
                            new EquivalentAddressGroup(
                                    new InetSocketAddress(ip, address.port()), authority))
                    .toList();
        }

        @Override
        public void shutdown() {
            LOOKUPS.remove(this);
        }
    }
}
