package io.rotamq.cluster.etcd;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Adapts a unary gRPC call to two callbacks, of which exactly one is called, once. */
final class EtcdReply<T> implements StreamObserver<T> {
    private final Consumer<T> success;
    private final Consumer<Status> failure;
    private @Nullable T value;

    EtcdReply(Consumer<T> success, Consumer<Status> failure) {
        this.success = success;
        this.failure = failure;
    }

    @Override
    public void onNext(T answer) {
        value = answer;
    }

    @Override
    public void onError(Throwable error) {
        failure.accept(Status.fromThrowable(error));
    }

    @Override
    public void onCompleted() {
        T answer = value;
        if (answer == null) {
            failure.accept(Status.INTERNAL.withDescription("no answer"));
        } else {
            success.accept(answer);
        }
    }

    /** A one-line description for logs. */
    static String text(Status status) {
        String description = status.getDescription();
        Throwable cause = status.getCause();
        return status.getCode()
                + (description == null ? "" : ": " + description.lines().findFirst().orElse(""))
                + (cause == null || cause.getMessage() == null ? "" : ": " + cause.getMessage());
    }

    static boolean isOutOfSpace(Status status) {
        return mentions(status, "database space exceeded");
    }

    /** Several errors of etcd share a status code and differ only in their text. */
    static boolean mentions(Status status, String text) {
        String description = status.getDescription();
        return description != null && description.contains(text);
    }
}
