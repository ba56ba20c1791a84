package io.rotamq.core.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.core.plaingroup.choice.JoinTerms;
import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.core.port.StoreException;
import io.rotamq.core.store.SessionRecord.MigrationState;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

class RecordsTest {
    private static final long BIG = (7L << 40) + 12_345;
    private static final Publish PUBLISH =
            new Publish(
                    TopicName.of("a/ü"),
                    new byte[] {1, 2, 3},
                    2,
                    true,
                    false,
                    0,
                    60,
                    new byte[] {9});
    private static final Content CONTENT =
            new Content(PUBLISH, "pub", BIG, 1_699_999_999_000L, 1_700_000_000_000L);

    @Test
    void aMessageIsReadAsItWasWritten() {
        same(roundTrip(new MessageRecord(BIG, CONTENT, 0)::put, MessageRecord::read).content());
        assertThat(roundTrip(new MessageRecord(BIG, CONTENT, 0)::put, MessageRecord::read).id())
                .isEqualTo(BIG);
    }

    @Test
    void aMessageThatNeverExpiresStaysSo() {
        Publish publish =
                new Publish(TopicName.of("t"), new byte[0], 1, false, false, 0, -1, new byte[0]);
        Content read =
                roundTrip(
                                new MessageRecord(
                                                1, new Content(publish, "", 0, 5, Content.NEVER), 0)
                                        ::put,
                                MessageRecord::read)
                        .content();
        assertThat(read.deadline()).isEqualTo(Content.NEVER);
        assertThat(read.publish().messageExpiry()).isEqualTo(-1);
        assertThat(read.publisher()).isEmpty();
    }

    @Test
    void aRetainedMessageIsReadAsItWasWritten() {
        same(
                roundTrip(
                                new RetainedRecord(CONTENT, null)::put,
                                (key, value) -> RetainedRecord.read(value))
                        .content());
    }

    @Test
    void aRetainedMessageWithItsVersionIsReadAsItWasWritten() {
        RetainedRecord.TopicVersion mark = new RetainedRecord.TopicVersion(BIG, "nödé", 0, false);
        RetainedRecord read =
                roundTrip(
                        new RetainedRecord(CONTENT, mark)::put,
                        (key, value) -> RetainedRecord.read(value));
        same(read.content());
        assertThat(read.version()).isEqualTo(mark);
        assertThat(read.isTombstone()).isFalse();
    }

    @Test
    void aRemovalOfARetainedMessageIsReadAsItWasWritten() {
        for (boolean missing : new boolean[] {false, true}) {
            RetainedRecord.TopicVersion mark =
                    new RetainedRecord.TopicVersion(BIG, "n", BIG + 1, missing);
            RetainedRecord read =
                    roundTrip(
                            RetainedRecord.tombstone(TopicName.of("a/ü"), mark)::put,
                            (key, value) -> RetainedRecord.read(value));
            assertThat(read.content().publish().topic()).isEqualTo(TopicName.of("a/ü"));
            assertThat(read.version()).isEqualTo(mark);
            assertThat(read.isTombstone()).isTrue();
        }
    }

    @Test
    void aRetainedMessageThatWasStoredWithoutAVersionIsRead() {
        RetainedRecord read =
                roundTrip(
                        new RetainedRecord(CONTENT, null)::put,
                        (key, value) -> {
                            assertThat(value[0]).isEqualTo((byte) 2);
                            return RetainedRecord.read(value);
                        });
        assertThat(read.version()).isNull();
    }

    @Test
    void aSessionIsReadAsItWasWritten() {
        SessionRecord plain =
                new SessionRecord(BIG, "client", 0xFFFF_FFFFL, SessionRecord.CONNECTED, null);
        assertThat(roundTrip(plain::put, SessionRecord::read)).isEqualTo(plain);
        Will will =
                new Will(TopicName.of("will"), new byte[] {5}, 1, true, 30, -1, new byte[] {4, 3});
        SessionRecord read =
                roundTrip(
                        new SessionRecord(BIG, "client", 5, 1_700_000_000_000L, will)::put,
                        SessionRecord::read);
        assertThat(read.offlineSince()).isEqualTo(1_700_000_000_000L);
        assertThat(read.will()).usingRecursiveComparison().isEqualTo(will);
    }

    @Test
    void aWillApartFromItsSessionIsToldFromSessions() {
        Will will =
                new Will(TopicName.of("will"), new byte[] {5}, 1, true, 30, -1, new byte[] {4, 3});
        SessionRecord read =
                roundTrip(
                        SessionRecord.ofWill(BIG, "client", 1_700_000_000_000L, will)::put,
                        SessionRecord::read);
        assertThat(read.isWill()).isTrue();
        assertThat(read.clientId()).isEqualTo("client");
        assertThat(read.will()).usingRecursiveComparison().isEqualTo(will);
        assertThat(new SessionRecord(1, "there", 0, SessionRecord.CONNECTED, will).isWill())
                .isFalse();
        assertThat(new SessionRecord(1, "away", 1, 1_700_000_000_000L, will).isWill()).isFalse();
    }

    @Test
    void aSubscriptionIsReadAsItWasWritten() {
        for (String filter : List.of("a/+/ü", "$share/g/a/#", "$queue/x")) {
            SubscriptionRecord record =
                    new SubscriptionRecord(
                            BIG,
                            Objects.requireNonNull(SubscriptionFilter.parse(filter)),
                            new SubscriptionRecord.Options(
                                    2, false, true, false, false, JoinTerms.NONE),
                            268_435_455,
                            BIG + 2,
                            BIG + 1,
                            List.of("dev-*", ""));
            assertThat(roundTrip(record::put, SubscriptionRecord::read)).isEqualTo(record);
        }
    }

    @Test
    void aDeliveryIsReadAsItWasWritten() {
        DeliveryRecord.Options terms =
                new DeliveryRecord.Options(
                        2, true, false, true, new int[] {1, 1, 70_000}, new long[] {BIG});
        DeliveryRecord record =
                new DeliveryRecord(
                        BIG,
                        3,
                        BIG + 4,
                        terms,
                        "$share/g/a",
                        DeliveryRecord.Stage.RELEASED,
                        65_535);
        assertThat(roundTrip(record::put, DeliveryRecord::read))
                .usingRecursiveComparison()
                .isEqualTo(record);
    }

    @Test
    void whatIsInboundAndWhatIsABacklogIsReadAsItWasWritten() {
        InboundRecord inbound = new InboundRecord(BIG, 65_535);
        assertThat(roundTrip(inbound::put, InboundRecord::read)).isEqualTo(inbound);
        BacklogRecord backlog = new BacklogRecord("$share/gü/a", BIG, true);
        assertThat(roundTrip(backlog::put, BacklogRecord::read)).isEqualTo(backlog);
        StartCountRecord starts = new StartCountRecord(3);
        StartCountRecord read =
                roundTrip(starts::put, (key, value) -> StartCountRecord.read(value));
        assertThat(read).isEqualTo(starts);
    }

    @Test
    void aNewerFormatIsRefusedWithAMessageThatSaysWhatToDo() {
        Entry entry = entry(new InboundRecord(1, 1)::put);
        entry.value()[0] = 2;
        assertThatThrownBy(() -> InboundRecord.read(entry.key(), entry.value()))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("inbound has format 2")
                .hasMessageContaining("start the version that wrote it");
    }

    /** As version 1 wrote it: without the time of arrival. */
    private static void putVersion1(Batch batch, boolean expires) {
        batch.put(Kind.MESSAGE).u64(BIG).value().u8(1).u8(2 | 4 | (expires ? 8 : 0));
        byte[] topic = PUBLISH.topic().toUtf8();
        batch.varint(topic.length).bytes(topic).varint(3).bytes(PUBLISH.payload());
        batch.varint(1).bytes(PUBLISH.properties()).varint(3).bytes(new byte[] {'p', 'u', 'b'});
        batch.varint(BIG);
        if (expires) {
            batch.varint(60).varint(1_700_000_000_000L);
        }
        batch.end();
    }

    @Test
    void aMessageThatVersion1StoredIsRead() {
        MessageRecord read = roundTrip(batch -> putVersion1(batch, true), MessageRecord::read);
        Content same = new Content(PUBLISH, "pub", BIG, Content.UNKNOWN, 1_700_000_000_000L);
        assertThat(read.content()).usingRecursiveComparison().isEqualTo(same);
        assertThat(read.id()).isEqualTo(BIG);
        MessageRecord lasting = roundTrip(batch -> putVersion1(batch, false), MessageRecord::read);
        assertThat(lasting.content().deadline()).isEqualTo(Content.NEVER);
        assertThat(lasting.content().arrived()).isEqualTo(Content.UNKNOWN);
    }

    @Test
    void aReplayIsReadAsItWasWritten() {
        SubscriptionFilter filter = Objects.requireNonNull(SubscriptionFilter.parse("a/+/ü"));
        ReplayRecord replay = ReplayRecord.of(BIG, BIG + 1, filter);
        assertThat(roundTrip(replay::put, ReplayRecord::read)).isEqualTo(replay);
        ReplayRecord passed = ReplayRecord.sentTopic(BIG, BIG + 1, TopicName.of("a/b/ü"));
        assertThat(roundTrip(passed::put, ReplayRecord::read)).isEqualTo(passed);
    }

    @Test
    void aDeliveryThatWasSentTakesLittleRoom() {
        DeliveryRecord.Options terms =
                new DeliveryRecord.Options(1, false, false, false, new int[0], new long[] {BIG});
        DeliveryRecord record =
                new DeliveryRecord(BIG, 3, BIG + 4, terms, "", DeliveryRecord.Stage.PUBLISHED, 100);
        Entry entry = entry(record::put);
        // A record of the identifier beside it, and its removal, would have two keys of 16.
        assertThat(entry.key().length + entry.value().length).isLessThanOrEqualTo(40);
    }

    @Test
    void aRecordCutAnywhereIsCalledDamaged() {
        Entry entry = entry(new MessageRecord(1, CONTENT, 0)::put);
        for (int length = 0; length < entry.value().length; length++) {
            byte[] cut = Arrays.copyOf(entry.value(), length);
            assertThatThrownBy(() -> MessageRecord.read(entry.key(), cut))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("is damaged");
        }
    }

    @Test
    void allOfASessionGoesWithIt() {
        Batch batch = new Batch();
        SessionRecord.delete(batch, 1, true);
        SessionRecord.deleteDeliveries(batch, 1);
        assertThat(batch.entries()).isEqualTo(5);
        assertThat(batch.isTakenWhenNearlyFull()).isTrue();
    }

    private static void same(Content read) {
        assertThat(read).usingRecursiveComparison().isEqualTo(CONTENT);
    }

    private record Entry(byte[] key, byte[] value) {}

    private interface Writer {
        void put(Batch batch);
    }

    private static <R> R roundTrip(Writer writer, BiFunction<byte[], byte[], R> reader) {
        Entry entry = entry(writer);
        return reader.apply(entry.key(), entry.value());
    }

    private static Entry entry(Writer writer) {
        Batch batch = new Batch();
        writer.put(batch);
        Entry[] found = new Entry[1];
        batch.forEach(
                new Batch.Visitor() {
                    @Override
                    public void put(Kind kind, byte[] a, int key, int keyLength, int v, int l) {
                        found[0] =
                                new Entry(
                                        Arrays.copyOfRange(a, key, key + keyLength),
                                        Arrays.copyOfRange(a, v, v + l));
                    }

                    @Override
                    public void delete(Kind kind, byte[] array, int key, int keyLength) {}

                    @Override
                    public void deleteRange(
                            Kind kind, byte[] array, int from, int f, int to, int t) {}
                });
        return Objects.requireNonNull(found[0]);
    }

    @Test
    void aMessageKeepsItsIdentityInACluster() {
        assertThat(
                        roundTrip(new MessageRecord(1, CONTENT, -BIG)::put, MessageRecord::read)
                                .identity())
                .isEqualTo(-BIG);
    }

    @Test
    void aSessionSaysWhetherItWasSentToAnotherNode() {
        for (MigrationState custody : MigrationState.values()) {
            SessionRecord record = new SessionRecord(1, "client", 5, 7, null, custody);
            assertThat(roundTrip(record::put, SessionRecord::read)).isEqualTo(record);
        }
    }
}
