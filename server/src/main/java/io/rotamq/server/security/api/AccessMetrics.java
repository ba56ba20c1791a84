package io.rotamq.server.security.api;

import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.server.node.clock.SteadyClock;
import io.rotamq.server.security.ReloadableSecurity;
import io.rotamq.server.security.acl.Acl;
import io.rotamq.server.security.ban.Bans;
import io.rotamq.server.security.record.AccessRecord;
import io.rotamq.server.security.record.AccessStore;
import io.rotamq.server.security.record.IssuedCertificate;
import java.time.Duration;
import java.util.stream.LongStream;

/** How many users, rules, certificates and bans this node has. */
public record AccessMetrics(AccessStore store, ReloadableSecurity security, Bans bans)
        implements MetricsSource {
    private static final Duration SOON = Duration.ofDays(30);

    @Override
    public void collect(MetricsSink scrape) {
        MetricsSink sink = scrape.prefixed("rotamq_access_");
        MetricsSink file = sink.with("source", "file");
        MetricsSink runtime = sink.with("source", "runtime");
        Acl acl = security.acl();
        String users = "Users with a password";
        file.gauge("users", users, security.usersOfFile().size());
        runtime.gauge("users", users, store.records().entries(AccessRecord.USER).count());
        file.gauge("rules", "Access rules", acl.ofFile().size());
        runtime.gauge("rules", "Access rules", acl.runtime().size());
        sink.gauge("bans", "Bans in force", bans.inForce());
        sink.gauge(
                "unmirrored_records",
                "Users, rules, certificates and bans that etcd is not known to have",
                store.unmirrored());
        certificates(sink);
    }

    private void certificates(MetricsSink sink) {
        long now = SteadyClock.SYSTEM.wallMillis();
        long[] expiries =
                store.records()
                        .entries(AccessRecord.CERTIFICATE)
                        .map(IssuedCertificate::of)
                        .filter(each -> each.isValid(now))
                        .mapToLong(each -> each.record().endsAt())
                        .toArray();
        sink.gauge("certificates", "Issued device certificates that are valid", expiries.length);
        sink.gauge(
                "certificates_expiring",
                "Those of them that expire within 30 days",
                LongStream.of(expiries).filter(end -> end < now + SOON.toMillis()).count());
    }
}
