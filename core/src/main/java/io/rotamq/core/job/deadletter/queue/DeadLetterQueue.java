package io.rotamq.core.job.deadletter.queue;

import io.rotamq.core.job.deadletter.queue.Findings.Decision;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.purge.Purges;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The dead letters in one partition. New records are indexed when a request comes, so appending
 * costs nothing. A decision is saved after its effect: a crash can repeat a redrive, but loses no
 * letter. Owned by the stream's shard, which runs one request at a time.
 */
public final class DeadLetterQueue {

    /** After this time a request ends with what it has done. */
    private static final long WORK_MILLIS = 1_500;

    /** Fewer records than this are simply scanned again after a restart. */
    private static final long MAX_UNSAVED = 10_000;

    private final String stream;
    private final Partition partition;
    private final EventLoop loop;
    private final Groups groups;
    private final RetentionWarning warning;
    private final DiscardedLetters discarded;
    private final RefusingFilter refusing;
    private final DeadLetterReader reader;

    /** By group, the offset before which an earlier release has redriven every letter. */
    private final Map<String, Long> redrivenBefore = new HashMap<>();

    private DeadLetterIndex index = new DeadLetterIndex();
    private boolean loaded;
    private long saved;
    private long deadline;

    /** The revision of the partition's purged records that the index has followed. */
    private long purgesSeen;

    /** The groups that letters come from. */
    public interface Groups {
        /** By group, the name of the cursor in which earlier releases recorded its redrives. */
        Map<String, String> earlierCursors();

        /** By the name that a group had before its filter was changed, its present one. */
        Map<String, String> currentNames();

        /** Whether another stream keeps the letters on this topic, which this one captures too. */
        boolean areKeptElsewhere(String stream, TopicName topic);

        /** The room for undecided letters in the default store; 0 if it is not known yet. */
        long storeBytes();

        /** Gives the original to its group alone; the callback runs on this shard. */
        void sendBack(StoredDeadLetter letter, String id, Callback<Boolean> then);
    }

    public DeadLetterQueue(
            String stream, Partition partition, EventLoop loop, Groups groups, Purges purges) {
        this.stream = stream;
        this.partition = partition;
        this.loop = loop;
        this.groups = groups;
        this.warning = new RetentionWarning(stream, partition, loop);
        this.reader = new DeadLetterReader(partition);
        this.refusing = new RefusingFilter(partition);
        this.discarded = new DiscardedLetters(partition, purges);
    }

    /** Call before retention is enforced, so that it removes no letter unseen or unannounced. */
    public void beforeRetention(StreamDefinition definition, Callback<Boolean> then) {
        long room = DefaultDeadLetters.keepsUndecided(definition) ? groups.storeBytes() : 0;
        handle(
                DeadLetterRequest.COUNT,
                loop.now(),
                then.after(_ -> {
                    if (room > 0) {
                        checkRoom(room, then);
                    } else {
                        refusing.refuse(false);
                        warning.checkLimits(definition.retention(), index, then);
                    }
                }));
    }

    /** A log shrinks only at its start, so all that follows the oldest undecided letter counts. */
    private void checkRoom(long room, Callback<Boolean> then) {
        partition.recordAt(
                firstUndecided(),
                then.after(oldest -> {
                    long end = partition.endPosition();
                    long used = end - oldest.map(StreamRecord::position).orElse(end);
                    refusing.refuse(used >= room);
                    warning.checkRoom(room, index, then);
                }));
    }

    /** Every letter before this offset has been redriven or discarded. */
    long firstUndecided() {
        return Math.max(partition.start(), loaded ? index.firstUndecided() : 0);
    }

    /**
     * Counts are polled for all partitions at once, so their scans share the time since {@code
     * askedAt}.
     */
    public void handle(DeadLetterRequest request, long askedAt, Callback<DeadLetterReply> then) {
        // Letters that fail again during a redrive lie behind this end.
        long end = partition.end();
        deadline =
                (request.action() == DeadLetterRequest.Action.COUNT ? askedAt : loop.now())
                        + WORK_MILLIS;
        Runnable answer = () -> scan(end, then.after(_ -> act(request, end, then)));
        // What cannot be purged now is tried again with the next request.
        load(
                then.after(_ ->
                        discarded.purge(
                                index::isUndecided,
                                Callback.of(_ -> answer.run(), _ -> answer.run()))));
    }

    private void load(Callback<Boolean> then) {
        if (loaded) {
            then.done(true);
        } else {
            discarded.load(then.after(_ -> loadIndex(then)));
        }
    }

    private void loadIndex(Callback<Boolean> then) {
        partition
                .log()
                .cursor(
                        DeadLetterIndex.CURSOR,
                        then.after(found -> {
                            index =
                                    found.map(DeadLetterIndex::decode)
                                            .orElseGet(DeadLetterIndex::new);
                            purgesSeen = -1;
                            saved = index.scanned();
                            Callback.all(
                                    List.copyOf(groups.earlierCursors().entrySet()),
                                    this::loadEarlier,
                                    then.after(_ -> {
                                        loaded = true;
                                        then.done(true);
                                    }));
                        }));
    }

    private void loadEarlier(Map.Entry<String, String> cursor, Callback<Boolean> then) {
        partition
                .log()
                .cursor(
                        cursor.getValue(),
                        then.after(found -> {
                            long position = found.map(Log.Cursor::position).orElse(0L);
                            redrivenBefore.put(cursor.getKey(), position);
                            index.removeBefore(cursor.getKey(), position);
                            then.done(true);
                        }));
    }

    private void scan(long end, Callback<Boolean> then) {
        forgetPurged();
        forgetRemoved();
        if (index.scanned() >= end) {
            then.done(true);
            return;
        }
        partition.read(
                index.scanned(),
                (int) Math.min(DeadLetterReader.PAGE, end - index.scanned()),
                then.after(records -> {
                    records.forEach(this::index);
                    index.scannedTo(records.isEmpty() ? end : records.getLast().offset() + 1);
                    if (loop.now() > deadline) {
                        then.done(true);
                    } else {
                        scan(end, then);
                    }
                }));
    }

    private void forgetRemoved() {
        for (String group : index.groupsBefore(partition.start())) {
            long before = index.counts().getOrDefault(group, 0L);
            index.removeBefore(group, partition.start());
            loop.meter()
                    .drop(
                            DropReason.RETENTION,
                            before - index.counts().getOrDefault(group, 0L),
                            LogSubject.of("group", group),
                            "dead letters removed from stream " + stream);
            saved = -MAX_UNSAVED; // or a restart would count them again
        }
        index.scannedTo(partition.start());
    }

    private void forgetPurged() {
        if (purgesSeen != partition.purged().revision()) {
            purgesSeen = partition.purged().revision();
            index.removeAll(partition.purged()).forEach(this::countPurged);
        }
    }

    private void countPurged(String group, long letters) {
        loop.meter()
                .drop(
                        DropReason.PURGED,
                        letters,
                        LogSubject.of("group", group),
                        "dead letters purged");
        saved = -MAX_UNSAVED; // or a restart would count them again
    }

    private void index(StreamRecord record) {
        // A client may connect under the broker's name.
        StoredDeadLetter letter = record.hasBorrowedName() ? null : StoredDeadLetter.of(record);
        if (letter != null
                && !groups.areKeptElsewhere(stream, record.topic())
                && record.offset() >= redrivenBefore.getOrDefault(letter.group(), 0L)) {
            if (partition.purged().contains(record.offset())) {
                countPurged(letter.group(), 1);
            } else {
                index.add(letter.group(), record.offset());
            }
        }
    }

    private void act(DeadLetterRequest request, long end, Callback<DeadLetterReply> then) {
        index.rename(groups.currentNames());
        if (index.scanned() - saved >= MAX_UNSAVED) {
            saved = index.scanned();
            partition
                    .log()
                    .saveCursor(
                            DeadLetterIndex.CURSOR,
                            saved,
                            index.encode(),
                            Callback.of(_ -> {}, _ -> {}));
        }
        deadline = loop.now() + WORK_MILLIS;
        String group = request.group();
        List<Long> chosen =
                request.offsets().isEmpty()
                        ? index.offsets(group, request.from(), request.limit())
                        : request.offsets().stream()
                                .filter(each -> index.contains(group, each))
                                .limit(request.limit())
                                .toList();
        List<StreamRecord> listed = new ArrayList<>();
        List<Long> decided = new ArrayList<>();
        Callback<Boolean> reply =
                then.after(_ -> then.done(reply(end, listed, decided, Findings.NONE)));
        switch (request.action()) {
            case COUNT -> reply.done(true);
            case LIST -> reader.list(chosen, listed, 0, reply);
            case REDRIVE -> redrive(group, chosen, decided, reply);
            case OLDEST, NEWEST, SELECT, CAUSES, FIND -> search(request, end, then);
            case DISCARD ->
                    decide(
                            group,
                            chosen,
                            true,
                            then.after(_ -> {
                                decided.addAll(chosen);
                                countDiscarded(group, chosen.size());
                                discarded.purge(index::isUndecided, reply);
                            }));
        }
    }

    private DeadLetterReply reply(
            long end, List<StreamRecord> listed, List<Long> decided, Findings findings) {
        return new DeadLetterReply(
                index.counts(),
                Math.max(0, end - index.scanned()),
                listed,
                decided,
                warning.groups(index),
                findings);
    }

    /** Finds nothing until the index is complete, or it would take old letters for the latest. */
    private void search(DeadLetterRequest request, long end, Callback<DeadLetterReply> then) {
        DeadLetterScan scan =
                new DeadLetterScan(
                        stream, partition, index, discarded, request, loop, groups.currentNames());
        Callback<Long> found =
                then.after(next ->
                        then.done(
                                reply(
                                        end,
                                        scan.listed(),
                                        List.of(),
                                        scan.findings(
                                                next, decision(request.group(), scan.listed())))));
        if (index.scanned() < end) {
            found.done(request.from());
        } else {
            scan.start(found);
        }
    }

    private Decision decision(String group, List<StreamRecord> found) {
        if (found.isEmpty() || index.contains(group, found.getFirst().offset())) {
            return Decision.AWAITING;
        }
        return discarded.contains(found.getFirst().offset())
                ? Decision.DISCARDED
                : Decision.REDRIVEN;
    }

    private void countDiscarded(String group, int count) {
        if (count > 0) {
            loop.meter()
                    .drop(
                            DropReason.PURGED,
                            count,
                            LogSubject.of("group", group),
                            "dead letters discarded");
        }
    }

    private void redrive(
            String group, List<Long> offsets, List<Long> decided, Callback<Boolean> then) {
        if (offsets.isEmpty() || loop.now() > deadline) {
            then.done(true);
            return;
        }
        reader.read(
                offsets,
                then.after(page -> {
                    List<Long> sent = new ArrayList<>();
                    Callback<Boolean> next =
                            then.after(_ -> {
                                decided.addAll(sent);
                                redrive(group, page.rest(), decided, then);
                            });
                    Callback.<StreamRecord, Boolean>all(
                            page.records(),
                            (record, done) -> sendBack(record, sent, done),
                            Callback.of(
                                    _ -> decide(group, sent, false, next),
                                    problem ->
                                            decide(
                                                    group,
                                                    sent,
                                                    false,
                                                    then.after(_ -> then.failed(problem)))));
                }));
    }

    private void sendBack(StreamRecord record, List<Long> sent, Callback<Boolean> then) {
        groups.sendBack(
                Objects.requireNonNull(StoredDeadLetter.of(record)),
                StoredDeadLetter.id(stream, partition.index(), record.offset()),
                then.after(_ -> {
                    sent.add(record.offset());
                    then.done(true);
                }));
    }

    private void decide(String group, List<Long> offsets, boolean discard, Callback<Boolean> then) {
        if (offsets.isEmpty()) {
            then.done(true);
            return;
        }
        Callback<Boolean> stored =
                Callback.of(
                        then::done,
                        problem -> {
                            // What is stored is the truth.
                            loaded = false;
                            then.failed(
                                    StreamException.unavailable(
                                            "the decision is not saved, so the dead letters stay"
                                                    + " listed: "
                                                    + problem.getMessage()));
                        });
        discarded.mark(offsets, discard, stored.after(_ -> remove(group, offsets, stored)));
    }

    private void remove(String group, List<Long> offsets, Callback<Boolean> then) {
        offsets.forEach(each -> index.remove(group, each));
        saved = index.scanned();
        partition
                .log()
                .saveCursor(
                        DeadLetterIndex.CURSOR,
                        saved,
                        index.encode(),
                        then.after(_ -> then.done(true)));
    }
}
