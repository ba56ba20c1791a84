package io.rotamq.server.admin.topics;

import org.jspecify.annotations.Nullable;

/**
 * One level of the tree. Its JSON form is the API's, and protocol between nodes.
 *
 * @param topic null for the root
 * @param messages on this topic and on all below it
 * @param branch whether there are topics below it
 * @param unlisted the messages of the topics below it for which the tree had no room; null if there
 *     are no such topics
 * @param last null if nothing was published on the topic itself
 */
record TopicRow(
        @Nullable String topic,
        long messages,
        boolean branch,
        @Nullable Long unlisted,
        @Nullable Value last) {

    /**
     * The latest message of a topic.
     *
     * @param time epoch milliseconds; null for a retained message that is older than the tree
     * @param payload its beginning, if that is UTF-8
     * @param payloadBase64 its beginning otherwise, for the selected topic only
     * @param complete whether that is the whole payload
     */
    record Value(
            @Nullable Long time,
            int bytes,
            boolean retained,
            @Nullable String payload,
            @Nullable String payloadBase64,
            boolean complete) {}

    /** Adds another node's row of the same topic. */
    TopicRow plus(TopicRow other) {
        Long sum = unlisted;
        if (other.unlisted != null) {
            sum = other.unlisted + (unlisted == null ? 0 : unlisted);
        }
        return new TopicRow(
                topic,
                messages + other.messages,
                branch || other.branch,
                sum,
                other.time() > time() ? other.last : last);
    }

    private long time() {
        if (last == null) {
            return -1;
        }
        return last.time == null ? 0 : last.time;
    }
}
