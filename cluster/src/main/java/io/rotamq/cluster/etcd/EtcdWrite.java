package io.rotamq.cluster.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.Registry.Answer;
import io.rotamq.core.cluster.registry.Registry.Write;
import java.util.List;

/**
 * A queued write and its callback.
 *
 * @param since when it was queued, in {@link System#nanoTime}
 */
record EtcdWrite(Write write, Answer answer, long since) {
    /** Approximate encoding overhead, in bytes, apart from key and value. */
    private static final int OVERHEAD = 64;

    boolean isConditional() {
        return write.expected() != Registry.ANY;
    }

    /**
     * How etcd's quota treats a write. A transaction is refused whole if etcd counts one put in it.
     */
    enum Cost {
        REMOVAL,
        /** Not counted before 3.5.33, 3.6.14 and 3.7.1. */
        NESTED_PUT,
        PUT
    }

    Cost cost() {
        if (write.value() == null) {
            return Cost.REMOVAL;
        }
        return isConditional() ? Cost.NESTED_PUT : Cost.PUT;
    }

    /** Approximate encoded size in bytes. */
    int size() {
        String value = write.value();
        int texts = write.key().length() * 2 + (value == null ? 0 : value.length());
        return texts + OVERHEAD;
    }

    /**
     * The write as an operation of a transaction. A conditional write becomes a nested transaction,
     * which reads the current entry if its condition fails.
     */
    RequestOp operation(EtcdKeys keys, long lease) {
        ByteString key = keys.bytes(write.key());
        if (!isConditional()) {
            return change(key, lease);
        }
        Compare.Builder expected =
                Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.MOD)
                        .setResult(Compare.CompareResult.EQUAL)
                        .setModRevision(write.expected());
        RequestOp present =
                RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(key))
                        .build();
        return RequestOp.newBuilder()
                .setRequestTxn(
                        TxnRequest.newBuilder()
                                .addCompare(expected)
                                .addSuccess(change(key, lease))
                                .addFailure(present))
                .build();
    }

    private RequestOp change(ByteString key, long lease) {
        RequestOp.Builder operation = RequestOp.newBuilder();
        String value = write.value();
        if (value == null) {
            operation.setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key));
        } else {
            operation.setRequestPut(
                    PutRequest.newBuilder()
                            .setKey(key)
                            .setValue(ByteString.copyFromUtf8(value))
                            .setLease(write.leased() ? lease : 0));
        }
        return operation.build();
    }

    /** The result of the {@link #operation}. */
    sealed interface Result {
        /**
         * The write was applied.
         *
         * @param changed whether it changed anything, so that the watch must report it
         */
        record Done(boolean changed) implements Result {}

        /** The condition failed; holds the current entry, if there is one. */
        record Conflict(List<io.etcd.jetcd.api.KeyValue> present) implements Result {}
    }

    static Result result(ResponseOp response) {
        return switch (response.getResponseCase()) {
            case RESPONSE_TXN -> {
                TxnResponse own = response.getResponseTxn();
                ResponseOp inner = own.getResponses(0);
                yield own.getSucceeded()
                        ? result(inner)
                        : new Result.Conflict(inner.getResponseRange().getKvsList());
            }
            case RESPONSE_DELETE_RANGE ->
                    new Result.Done(response.getResponseDeleteRange().getDeleted() > 0);
            default -> new Result.Done(true);
        };
    }
}
