package io.rotamq.replication.raft;

import io.rotamq.replication.raft.listener.BoundedListener;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Ratis' options, for about ten groups in a process with little memory. */
final class RatisOptions {
    /** A larger entry would make the leader step down. */
    static final int MAX_ENTRY = 2 << 20;

    static final long MAX_ELECTION_MILLIS = 1_600;

    private RatisOptions() {}

    static RaftProperties properties(RaftEndpoint endpoint) {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, new GrpcRpcType());

        GrpcConfigKeys.Server.setHost(properties, endpoint.host());
        GrpcConfigKeys.Server.setPort(properties, endpoint.port());
        timing(properties);
        log(properties);
        return properties;
    }

    private static void timing(RaftProperties properties) {
        Rpc.setTimeoutMin(properties, millis(1_000));
        Rpc.setTimeoutMax(properties, millis(MAX_ELECTION_MILLIS));
        Rpc.setFirstElectionTimeoutMin(properties, millis(150));
        Rpc.setFirstElectionTimeoutMax(properties, millis(800));
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, millis(2_000));
        // By default Ratis closes itself for good after a pause of a minute.
        RaftServerConfigKeys.setCloseThreshold(
                properties, TimeDuration.valueOf(3650, TimeUnit.DAYS));
        RaftServerConfigKeys.setStagingTimeout(properties, millis(10_000));
        RaftServerConfigKeys.setStagingCatchupGap(properties, (int) Replica.IN_SYNC_LAG);
        // The state machine deduplicates.
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, millis(5_000));
        Log.Appender.setWaitTimeMin(properties, millis(0));
        Log.Appender.setRetryPolicy(properties, "10ms,5, 400ms,2000000000");
    }

    private static void log(RaftProperties properties) {
        Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(MAX_ENTRY));
        Log.Appender.setSnapshotChunkSizeMax(properties, SizeInBytes.ONE_MB);
        Log.setWriteBufferSize(properties, SizeInBytes.valueOf(MAX_ENTRY + 4096));
        Log.setPreallocatedSize(properties, SizeInBytes.ONE_MB);
        // Whole segments are cached on the heap.
        Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("4MB"));
        Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf("8MB"));
        Log.setSegmentCacheNumMax(properties, 1);
        // A follower appends on the thread that received the entries, instead of passing two
        // others.
        Log.setAppendEntriesComposeEnabled(properties, false);
        // Commit indexes in the log would double the syncs.
        Log.setLogMetadataEnabled(properties, false);
        // Ratis purges what every peer has; Replica.purgeLog also what a dead follower lacks.
        Log.setPurgeUptoSnapshotIndex(properties, false);
        Log.setPurgeGap(properties, 1);
        // By default an entry torn by a crash prevents the start. RaftFiles tells that from damage.
        Log.setCorruptionPolicy(properties, Log.CorruptionPolicy.WARN_AND_RETURN);
    }

    static Parameters parameters(RecipientCheck recipient, RaftEndpoint endpoint) {
        Parameters parameters = new Parameters();
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters,
                (server, types) ->
                        BoundedListener.of(server, recipient.unknownPeers(), 2 * MAX_ENTRY)
                                .intercept(recipient));
        RaftEndpoint.Tls tls = endpoint.tls();
        if (tls != null) {
            GrpcConfigKeys.TLS.setConf(
                    parameters,
                    GrpcTlsConfig.newBuilder()
                            .setKeyManager(tls.keys())
                            .setTrustManager(tls.trust())
                            .setMutualTls(true)
                            .setSslProvider(SslProvider.JDK)
                            .build());
        }
        return parameters;
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
