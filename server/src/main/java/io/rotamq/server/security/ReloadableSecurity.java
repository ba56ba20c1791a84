package io.rotamq.server.security;

import io.rotamq.config.settings.SecuritySettings;
import io.rotamq.core.connection.access.AccessRequest;
import io.rotamq.core.connection.access.PeerCertificate;
import io.rotamq.core.connection.ratelimit.RateLimit;
import io.rotamq.core.port.AccessToken;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.ConnectionInfo;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.LoginRemedy;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import io.rotamq.server.cluster.digest.FileInUse;
import io.rotamq.server.cluster.digest.SharedFile;
import io.rotamq.server.listener.ConnectPrecheck;
import io.rotamq.server.listener.admission.SlowCheck;
import io.rotamq.server.node.clock.SteadyClock;
import io.rotamq.server.security.acl.Acl;
import io.rotamq.server.security.external.RuleResolver;
import io.rotamq.server.security.record.AccessRecord;
import io.rotamq.server.security.record.AccessStore;
import io.rotamq.server.security.record.IssuedCertificate;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The users, JWT keys and ACL of a running broker, which a reload replaces together, and its
 * runtime users, rules and revoked certificates. Thread-safe.
 */
public final class ReloadableSecurity
        implements Authenticator, Authorizer, ConnectPrecheck, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadableSecurity.class);
    private static final long POLL_MILLIS = 500;
    private static final Result CATCHING_UP =
            new Result.Refused(
                    ReasonCode.SERVER_UNAVAILABLE,
                    "this node awaits the users and rules of etcd and the other nodes");

    private final ScheduledExecutorService watcher =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("rotamq-users-file").daemon().factory());
    private final boolean filtersDeliveries;
    private final Function<Identity, Result.@Nullable Refused> bans;
    private final RuleResolver rules = new RuleResolver();
    private final AccessStore store;
    private volatile SecuritySnapshot current;
    private final AtomicLong reloads = new AtomicLong();
    private volatile Runnable onChange = () -> {};

    private ReloadableSecurity(
            SecuritySettings settings,
            AccessStore store,
            Function<Identity, Result.@Nullable Refused> bans)
            throws IOException {
        this.bans = bans;
        this.store = store;
        this.filtersDeliveries = settings.filterDeliveries();
        current = SecuritySnapshot.load(settings, store.records(), null);
    }

    /**
     * Reads the users, if there are any, and follows the records.
     *
     * @param bans gives the refusal of a banned client, and null for any other
     * @throws IOException when their file cannot be used; the message is for operators
     */
    public static ReloadableSecurity open(
            SecuritySettings settings,
            AccessStore store,
            Function<Identity, Result.@Nullable Refused> bans)
            throws IOException {
        ReloadableSecurity security = new ReloadableSecurity(settings, store, bans);
        store.records().listen(security::recordsChanged);
        return security;
    }

    /** Sessions are checked again unless the change only lets more clients in. */
    private synchronized void recordsChanged(List<AccessRecord> changed, boolean replaced) {
        Set<String> kinds = changed.stream().map(AccessRecord::kind).collect(Collectors.toSet());
        SecuritySnapshot before = current;
        SecuritySnapshot next = before.withUsers(store.records());
        current = kinds.contains(AccessRecord.RULE) ? next.withRules(store.records()) : next;
        if (kinds.contains(AccessRecord.RULE)) {
            reloads.incrementAndGet();
        }
        boolean onlyNewUsers =
                !replaced
                        && kinds.equals(Set.of(AccessRecord.USER))
                        && next.logins().equals(before.logins());
        if (!onlyNewUsers) {
            onChange.run();
        }
    }

    /** The settings in force: they verify user names once a runtime user was added. */
    public SecuritySettings settings() {
        return current.logins().settings();
    }

    public Set<String> usersOfFile() {
        Users users = current.users();
        return users == null ? Set.of() : users.names();
    }

    public Acl acl() {
        return current.acl();
    }

    public Map<SharedFile, FileInUse> filesInUse() {
        return current.filesInUse();
    }

    /** A view that always answers from the current users and rules. */
    public Security security() {
        return new Security(this, this, this);
    }

    /** Starts polling the files. The listener runs whenever access may have been revoked. */
    public void watch(Runnable listener) {
        onChange = listener;
        var _ =
                watcher.scheduleWithFixedDelay(
                        this::poll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Validates new settings without changing anything.
     *
     * @return applies them; cannot fail
     * @throws IOException when the users file cannot be used; the message is for operators
     */
    public Runnable prepareReload(SecuritySettings settings) throws IOException {
        SecuritySnapshot next = SecuritySnapshot.load(settings, store.records(), current);
        return () -> reload(next);
    }

    /** The records may have changed since it was loaded. */
    private synchronized void reload(SecuritySnapshot next) {
        current = next.withUsers(store.records()).withRules(store.records());
        reloads.incrementAndGet();
        onChange.run();
    }

    private void poll() {
        try {
            pollFiles();
        } catch (RuntimeException e) { // it would cancel the schedule, and all later revocations
            LOG.error("Checking the users and JWT keys for changes failed", e);
        }
    }

    private void pollFiles() {
        Users users = current.users();
        if (users != null && users.poll()) {
            onChange.run();
        }
        JwtLogin jwt = current.jwt();
        if (jwt != null && jwt.poll()) {
            onChange.run();
        }
        RevocationLists revocations = current.revocations();
        if (revocations != null && revocations.poll()) {
            onChange.run();
        }
    }

    @Override
    public void close() {
        watcher.close();
    }

    @Override
    public @Nullable SlowCheck slowCheck(Connect connect, Supplier<ConnectionInfo> info) {
        return current.logins().slowCheck(connect, info);
    }

    @Override
    public boolean begin(Connect connect, BooleanSupplier wanted, Runnable then) {
        return current.logins().begin(connect, wanted, then);
    }

    @Override
    public boolean begin(
            Connect connect,
            Supplier<ConnectionInfo> info,
            BooleanSupplier wanted,
            Consumer<@Nullable Result> then) {
        CompletableFuture<Boolean> caughtUp = store.caughtUp();
        if (caughtUp.getNow(false)
                || (store.records().size() == 0 && !settings().verifiesUsers())) {
            return current.logins().begin(connect, info, wanted, then);
        }
        // The user may have been added or removed while this node was down or cut off.
        ConnectionInfo known = info.get();
        var _ =
                caughtUp.thenAccept(mayJudge -> {
                    if (!mayJudge) {
                        then.accept(CATCHING_UP);
                    } else if (!current.logins().begin(connect, () -> known, wanted, then)) {
                        then.accept(null);
                    }
                });
        return true;
    }

    @Override
    public Result authenticate(Connect connect, ConnectionInfo info) {
        return current.logins().authenticate(connect, info);
    }

    @Override
    public Identity resolveRules(Identity client) {
        return rules.resolve(client);
    }

    @Override
    public Result reauthenticate(Identity client) {
        return current.logins().reauthenticate(client);
    }

    @Override
    public Result.@Nullable Refused restriction(Identity client) {
        Result.Refused banned = bans.apply(client);
        Result.Refused refusal = banned != null ? banned : certificateRefusal(client);
        return refusal != null ? refusal : current.logins().restriction(client);
    }

    /** A resumed TLS session has not had its certificate checked again. */
    private Result.@Nullable Refused certificateRefusal(Identity client) {
        PeerCertificate certificate = client.connection().certificate();
        if (certificate != null && IssuedCertificate.isRevoked(certificate, store.records())) {
            return new Result.Refused(
                    ReasonCode.NOT_AUTHORIZED,
                    "the certificate is revoked",
                    LoginRemedy.CERTIFICATE);
        }
        long until = certificate == null ? Long.MAX_VALUE : certificate.validUntil().getAsLong();
        if (until > SteadyClock.SYSTEM.latestMillis()) {
            return null;
        }
        return new Result.Refused(
                ReasonCode.NOT_AUTHORIZED,
                until == 0
                        ? "the certificate's issuer is no longer in tls.client-ca"
                        : "the certificate or its issuer expired at " + Instant.ofEpochMilli(until),
                LoginRemedy.CERTIFICATE);
    }

    @Override
    public boolean usesUsernameAsClientId() {
        return current.logins().usesUsernameAsClientId();
    }

    @Override
    public long credentialVersion(String username) {
        return current.logins().credentialVersion(username);
    }

    @Override
    public boolean trusts(AccessToken token) {
        return current.logins().trusts(token);
    }

    @Override
    public Decision publish(Identity client, TopicName topic) {
        return current.authorizer().publish(client, topic);
    }

    @Override
    public Decision subscribe(Identity client, TopicFilter filter) {
        return current.authorizer().subscribe(client, filter);
    }

    @Override
    public Decision join(Identity client, String shareName, TopicFilter filter) {
        return current.authorizer().join(client, shareName, filter);
    }

    @Override
    public Decision publish(Identity client, TopicName topic, int qos, boolean retain) {
        return current.authorizer().publish(client, topic, qos, retain);
    }

    @Override
    public Decision subscribeOrJoin(Identity client, SubscriptionFilter filter, int qos) {
        return filtersDeliveries && !filter.isShared()
                ? Decision.ALLOWED
                : current.authorizer().subscribeOrJoin(client, filter, qos);
    }

    @Override
    public Decision joinDurable(Identity client, SubscriptionFilter group, int qos) {
        return current.authorizer().joinDurable(client, group, qos);
    }

    @Override
    public RateLimit rateLimit(Identity client) {
        return settings().rates().limitOf(client.username());
    }

    @Override
    public boolean asksService() {
        return current.authorizer().asksService();
    }

    @Override
    public boolean isSameLogin(Identity previous, Identity client) {
        return current.authorizer().isSameLogin(previous, client);
    }

    @Override
    public long settingsVersion() {
        return reloads.get();
    }

    @Override
    public void ask(Identity client, AccessRequest request, Consumer<Answer> then) {
        current.authorizer().ask(client, request, then);
    }

    @Override
    public boolean filtersDeliveries() {
        return filtersDeliveries;
    }

    @Override
    public Decision receive(Identity client, TopicName topic) {
        Authorizer rules = current.authorizer();
        return rules.allowsEverything() ? Decision.ALLOWED : rules.receive(client, topic);
    }

    @Override
    public boolean allowsEverything() {
        return current.authorizer().allowsEverything();
    }

    @Override
    public boolean decidesByName() {
        return true;
    }
}
