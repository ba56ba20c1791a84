package io.rotamq.cluster;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleAddRequest;
import io.etcd.jetcd.api.AuthRoleGrantPermissionRequest;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.Permission;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.rotamq.cluster.etcd.EtcdKeys;
import io.rotamq.testkit.process.EtcdProcess;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Somebody who works on etcd without a registry: what an operator does with etcdctl. */
final class EtcdUser implements AutoCloseable {
    private final ManagedChannel channel;

    private EtcdUser(ManagedChannel channel) {
        this.channel = channel;
    }

    static EtcdUser of(EtcdProcess etcd) {
        return new EtcdUser(
                NettyChannelBuilder.forAddress("127.0.0.1", etcd.port()).usePlaintext().build());
    }

    /** Of an etcd that shows this certificate and asks for it. */
    static EtcdUser of(EtcdProcess etcd, Pem pem) throws IOException {
        ChannelCredentials credentials =
                TlsChannelCredentials.newBuilder()
                        .trustManager(pem.certificate().toFile())
                        .keyManager(pem.certificate().toFile(), pem.key().toFile())
                        .build();
        return new EtcdUser(
                NettyChannelBuilder.forAddress("127.0.0.1", etcd.port(), credentials).build());
    }

    private KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS);
    }

    long put(String key, String value) {
        return kv().put(
                        PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setValue(ByteString.copyFromUtf8(value))
                                .build())
                .getHeader()
                .getRevision();
    }

    /** How many keys there are with this prefix, fences included. */
    long count(String prefix) {
        EtcdKeys keys = new EtcdKeys(prefix);
        return kv().range(
                        RangeRequest.newBuilder()
                                .setKey(keys.first())
                                .setRangeEnd(keys.end())
                                .setCountOnly(true)
                                .build())
                .getCount();
    }

    void compact(long revision) {
        kv().compact(
                        CompactionRequest.newBuilder()
                                .setRevision(revision)
                                .setPhysical(true)
                                .build());
    }

    void revoke(long lease) {
        LeaseGrpc.newBlockingStub(channel)
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
    }

    /** From now on only users are let in: root, and this one for keys with this prefix. */
    void requireUser(String user, String password, String prefix) {
        // One deadline covers all eight calls, two of which hash a password.
        AuthGrpc.AuthBlockingStub auth =
                AuthGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
        EtcdKeys keys = new EtcdKeys(prefix);
        auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword("r").build());
        auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build());
        auth.userGrantRole(
                AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
        auth.userAdd(AuthUserAddRequest.newBuilder().setName(user).setPassword(password).build());
        auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("broker").build());
        auth.roleGrantPermission(
                AuthRoleGrantPermissionRequest.newBuilder()
                        .setName("broker")
                        .setPerm(
                                Permission.newBuilder()
                                        .setPermType(Permission.Type.READWRITE)
                                        .setKey(keys.first())
                                        .setRangeEnd(keys.end()))
                        .build());
        auth.userGrantRole(
                AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole("broker").build());
        auth.authEnable(AuthEnableRequest.getDefaultInstance());
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
