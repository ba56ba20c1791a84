package io.rotamq.cluster;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.rotamq.core.registry.Registry;
import io.rotamq.core.registry.Registry.Answer;
import io.rotamq.core.registry.Registry.Write;
import java.util.List;

/**
 * A write that waits for its answer.
 *
 * @param since nanoseconds of {@link System#nanoTime}
 */
record EtcdWrite(Write write, Answer answer, long since) {
    /** What the message that carries a write has beside key and value, roughly. */
    private static final int OVERHEAD = 64;

    boolean isConditional() {
        return write.expected() != Registry.ANY;
    }

    /** Bytes of its message, roughly. */
    int size() {
        String value = write.value();
        int texts = write.key().length() * 2 + (value == null ? 0 : value.length());
        return texts + OVERHEAD;
    }

    /**
     * What to say instead of this in a transaction: an unconditional write as it is, a conditional
     * one as a transaction of its own, which else reads what is there.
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

    /** What etcd said to its {@link #operation}. */
    sealed interface Result {
        /**
         * Done.
         *
         * @param changed whether that changed anything, so that the watch must tell of it
         */
        record Done(boolean changed) implements Result {}

        /** Something else is there: one or no pair. */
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
