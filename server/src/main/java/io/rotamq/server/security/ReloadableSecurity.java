package io.rotamq.server.security;

import io.rotamq.core.client.AccessRequest;
import io.rotamq.core.client.PeerCertificate;
import io.rotamq.core.client.RateLimit;
import io.rotamq.core.port.AccessToken;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.ConnectionInfo;
import io.rotamq.core.port.Identity;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import io.rotamq.server.clock.SteadyClock;
import io.rotamq.server.config.settings.RateSettings;
import io.rotamq.server.config.settings.SecuritySettings;
import io.rotamq.server.net.ConnectPrecheck;
import io.rotamq.server.security.external.RuleResolver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The users, JWT keys and ACL of a running broker, which a reload replaces together. Thread-safe.
 */
public final class ReloadableSecurity
        implements Authenticator, Authorizer, ConnectPrecheck, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadableSecurity.class);
    private static final long POLL_MILLIS = 500;

    private final ScheduledExecutorService watcher =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("rotamq-users-file").daemon().factory());
    private final boolean filtersDeliveries;
    private final Function<Identity, Result.@Nullable Refused> bans;
    private final RuleResolver rules = new RuleResolver();
    private volatile Snapshot current;
    private final AtomicLong reloads = new AtomicLong();
    private volatile Runnable onChange = () -> {};

    private record Snapshot(
            @Nullable Users users,
            @Nullable JwtLogin jwt,
            @Nullable RevocationLists revocations,
            RateSettings rates,
            Security security) {
        static Snapshot load(SecuritySettings settings, @Nullable Snapshot previous)
                throws IOException {
            Path file = settings.usersFile();
            Users users =
                    file == null
                            ? null
                            : Users.open(file, previous == null ? null : previous.users());
            JwtLogin jwt = JwtLogin.open(settings, previous == null ? null : previous.jwt());
            if (jwt != null) {
                jwt.logSkippedKeys();
            }
            RevocationLists revocations = Security.revocations(settings);
            return new Snapshot(
                    users,
                    jwt,
                    revocations,
                    settings.rates(),
                    Security.of(settings, users, jwt, revocations));
        }
    }

    private ReloadableSecurity(
            Snapshot first,
            boolean filtersDeliveries,
            Function<Identity, Result.@Nullable Refused> bans) {
        this.bans = bans;
        this.filtersDeliveries = filtersDeliveries;
        current = first;
    }

    /**
     * Reads the users, if there are any.
     *
     * @param bans gives the refusal of a banned client, and null for any other
     * @throws IOException when their file cannot be used; the message is for operators
     */
    public static ReloadableSecurity open(
            SecuritySettings settings, Function<Identity, Result.@Nullable Refused> bans)
            throws IOException {
        return new ReloadableSecurity(
                Snapshot.load(settings, null), settings.filterDeliveries(), bans);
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
        Snapshot next = Snapshot.load(settings, current);
        return () -> {
            current = next;
            reloads.incrementAndGet();
            onChange.run();
        };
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
    public boolean begin(Connect connect, BooleanSupplier wanted, Runnable then) {
        return current.security().precheck().begin(connect, wanted, then);
    }

    @Override
    public boolean begin(
            Connect connect,
            Supplier<ConnectionInfo> info,
            BooleanSupplier wanted,
            Consumer<@Nullable Result> then) {
        return current.security().precheck().begin(connect, info, wanted, then);
    }

    @Override
    public Result authenticate(Connect connect, ConnectionInfo info) {
        return current.security().authenticator().authenticate(connect, info);
    }

    @Override
    public Identity resolveRules(Identity client) {
        return rules.resolve(client);
    }

    @Override
    public Result reauthenticate(Identity client) {
        return current.security().authenticator().reauthenticate(client);
    }

    @Override
    public Result.@Nullable Refused restriction(Identity client) {
        Result.Refused banned = bans.apply(client);
        Result.Refused refusal = banned != null ? banned : certificateRefusal(client);
        return refusal != null ? refusal : current.security().authenticator().restriction(client);
    }

    /** A resumed TLS session has not had its certificate checked again. */
    private static Result.@Nullable Refused certificateRefusal(Identity client) {
        PeerCertificate certificate = client.connection().certificate();
        long until = certificate == null ? Long.MAX_VALUE : certificate.validUntil().getAsLong();
        if (until > SteadyClock.SYSTEM.latestMillis()) {
            return null;
        }
        return new Result.Refused(
                ReasonCode.NOT_AUTHORIZED,
                until == 0
                        ? "the certificate's issuer is no longer in tls.client-ca"
                        : "the certificate or its issuer expired at "
                                + Instant.ofEpochMilli(until));
    }

    @Override
    public boolean usesUsernameAsClientId() {
        return current.security().authenticator().usesUsernameAsClientId();
    }

    @Override
    public long credentialVersion(String username) {
        return current.security().authenticator().credentialVersion(username);
    }

    @Override
    public boolean trusts(AccessToken token) {
        return current.security().authenticator().trusts(token);
    }

    @Override
    public Decision publish(Identity client, TopicName topic) {
        return current.security().authorizer().publish(client, topic);
    }

    @Override
    public Decision subscribe(Identity client, TopicFilter filter) {
        return current.security().authorizer().subscribe(client, filter);
    }

    @Override
    public Decision join(Identity client, String shareName, TopicFilter filter) {
        return current.security().authorizer().join(client, shareName, filter);
    }

    @Override
    public Decision publish(Identity client, TopicName topic, int qos, boolean retain) {
        return current.security().authorizer().publish(client, topic, qos, retain);
    }

    @Override
    public Decision subscribeOrJoin(Identity client, SubscriptionFilter filter, int qos) {
        return filtersDeliveries && !filter.isShared()
                ? Decision.ALLOWED
                : current.security().authorizer().subscribeOrJoin(client, filter, qos);
    }

    @Override
    public RateLimit rateLimit(Identity client) {
        return current.rates().limitOf(client.username());
    }

    @Override
    public boolean asksService() {
        return current.security().authorizer().asksService();
    }

    @Override
    public boolean isSameLogin(Identity previous, Identity client) {
        return current.security().authorizer().isSameLogin(previous, client);
    }

    @Override
    public long settingsVersion() {
        return reloads.get();
    }

    @Override
    public void ask(Identity client, AccessRequest request, Consumer<Answer> then) {
        current.security().authorizer().ask(client, request, then);
    }

    @Override
    public boolean filtersDeliveries() {
        return filtersDeliveries;
    }

    @Override
    public Decision receive(Identity client, TopicName topic) {
        Authorizer rules = current.security().authorizer();
        return rules.allowsEverything() ? Decision.ALLOWED : rules.receive(client, topic);
    }

    @Override
    public boolean allowsEverything() {
        return current.security().authorizer().allowsEverything();
    }

    @Override
    public boolean decidesByName() {
        return true;
    }
}
