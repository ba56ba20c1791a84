package io.rotamq.cluster.etcd;

import io.etcd.jetcd.api.AuthenticateRequest;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.rotamq.cluster.etcd.EtcdOptions.Login;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The auth token of one connection. An expired token is renewed in place, so that the watch and the
 * snapshot stay valid. Confined to the registry's thread.
 */
final class EtcdAuth {
    private static final Logger LOG = LoggerFactory.getLogger(EtcdAuth.class);

    private final EtcdChannel channel;
    private final @Nullable Login login;
    private final Duration timeout;

    /** Callers that share the login in progress. */
    private final List<Consumer<Status>> waiters = new ArrayList<>();

    EtcdAuth(EtcdChannel channel, @Nullable Login login, Duration timeout) {
        this.channel = channel;
        this.login = login;
        this.timeout = timeout;
    }

    /** Gets a new token, if a user is configured. */
    void logIn(Runnable success, Consumer<Status> failure) {
        if (login == null) {
            success.run();
            return;
        }
        waiters.add(status -> {
            if (status.isOk()) {
                success.run();
            } else {
                failure.accept(status);
            }
        });
        if (waiters.size() == 1) {
            AuthenticateRequest request =
                    AuthenticateRequest.newBuilder()
                            .setName(login.user())
                            .setPassword(login.password())
                            .build();
            channel.auth(timeout)
                    .authenticate(
                            request,
                            new EtcdReply<>(
                                    response -> accepted(response.getToken()), this::rejected));
        }
    }

    private void accepted(@Nullable String token) {
        channel.useToken(token);
        complete(Status.OK);
    }

    private void rejected(Status status) {
        if (EtcdReply.mentions(status, "authentication is not enabled")) {
            LOG.warn("etcd has authentication switched off: continuing without user {}", login);
            accepted(null);
        } else {
            complete(status);
        }
    }

    private void complete(Status status) {
        List<Consumer<Status>> all = List.copyOf(waiters);
        waiters.clear();
        all.forEach(waiter -> waiter.accept(status));
    }

    /**
     * Makes a unary call, and repeats it once with a new token if etcd rejects the old one. That is
     * safe for writes: etcd checks the token before it applies anything.
     */
    <T> void call(
            Consumer<StreamObserver<T>> request, Consumer<T> success, Consumer<Status> failure) {
        Runnable retry = () -> request.accept(new EtcdReply<>(success, failure));
        request.accept(
                new EtcdReply<>(
                        success,
                        status -> {
                            if (needsNewToken(status)) {
                                logIn(retry, failure);
                            } else {
                                failure.accept(status);
                            }
                        }));
    }

    /** The token has expired, users or roles have changed, or authentication was switched on. */
    boolean needsNewToken(Status status) {
        return login != null
                && (status.getCode() == Status.Code.UNAUTHENTICATED
                        || EtcdReply.mentions(status, "revision of auth store is old")
                        || EtcdReply.mentions(status, "revision in header is old")
                        || EtcdReply.mentions(status, "user name is empty"));
    }
}
