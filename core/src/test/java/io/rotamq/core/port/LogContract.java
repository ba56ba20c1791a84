package io.rotamq.core.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.core.port.Log.Cursor;
import io.rotamq.core.port.Log.Row;
import io.rotamq.core.port.Log.RowChange;
import io.rotamq.core.port.Log.RowRange;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What every {@link Log} keeps. Public, because adapters in other modules pass it too. */
public abstract class LogContract {
    private final Answers answers = new Answers();
    private Log log;

    /** Opens the log; again with what it has. */
    protected abstract Log open();

    /** Closes what was opened, in an orderly way. */
    protected abstract void close();

    /** Does what was handed over, where it is not done by itself. */
    protected void turn(Log log) {}

    protected abstract void breakDisk(Log log);

    @BeforeEach
    public void openIt() {
        log = open();
    }

    @AfterEach
    public void closeIt() {
        close();
    }

    @Test
    public void givesRecordsOffsetsWithoutGaps() {
        log.takeover(1, answers.answer("owner"));
        append(1, "a", "b");
        append(1, "c");
        append(1);
        append(1, "d");
        assertThat(answers.heard())
                .containsExactly(
                        "owner at 0", "append at 0", "append at 2", "append at 3", "append at 3");
        assertThat(read(0, 10)).isEqualTo("[0:a, 1:b, 2:c, 3:d] end 4");
    }

    @Test
    public void appendsWithACursorOrDoesNeither() {
        log.takeover(2, answers.answer("owner"));
        log.append(
                2, records("a"), "producer", new Cursor(7, new long[0]), answers.answer("append"));
        log.append(1, records("b"), "producer", new Cursor(8, new long[0]), answers.answer("late"));
        settle();
        assertThat(read(0, 10)).isEqualTo("[0:a] end 1");
        assertThat(cursor("producer")).contains("7").doesNotContain("8");
    }

    @Test
    public void startsAtAnOffsetButNeverGoesBack() {
        log.takeover(1, answers.answer("owner"));
        log.startAt(1, 40, answers.answer("start"));
        append(1, "a");
        log.startAt(1, 40, answers.answer("again"));
        settle();
        close();
        log = open();
        assertThat(read(0, 10)).isEqualTo("[40:a] end 41");
    }

    @Test
    public void readsFromAnyOffset() {
        log.takeover(1, answers.answer("owner"));
        append(1, "a", "b", "c", "d");
        assertThat(read(1, 2)).isEqualTo("[1:b, 2:c] end 4");
        assertThat(read(3, 2)).isEqualTo("[3:d] end 4");
        assertThat(read(4, 2)).isEqualTo("[] end 4");
        assertThat(read(9, 2)).isEqualTo("[] end 4");
    }

    @Test
    public void fencesTheOwnerBefore() {
        log.takeover(1, answers.answer("first"));
        log.append(1, records("a"), answers.answer("append"));
        log.takeover(5, answers.answer("second"));
        log.append(1, records("b"), answers.answer("late"));
        log.append(5, records("c"), answers.answer("append"));
        settle();
        assertThat(answers.heard())
                .containsExactly(
                        "first at 0",
                        "append at 0",
                        "second at 1",
                        "late fenced by 5",
                        "append at 1");
        assertThat(read(0, 10)).isEqualTo("[0:a, 1:c] end 2");
    }

    @Test
    public void refusesAnEpochThatIsNotHigher() {
        log.takeover(5, answers.answer("owner"));
        log.takeover(5, answers.answer("same"));
        log.takeover(4, answers.answer("older"));
        log.append(6, records("x"), answers.answer("nobody"));
        settle();
        assertThat(answers.heard())
                .containsExactly(
                        "owner at 0",
                        "same fenced by 5",
                        "older fenced by 5",
                        "nobody fenced by 5");
    }

    @Test
    public void fencesAlsoTheOldOwnersTrimsAndCursors() {
        log.takeover(1, answers.answer("first"));
        append(1, "a");
        log.takeover(2, answers.answer("second"));
        log.trim(1, 1, answers.answer("trim"));
        log.saveCursor(1, "reader", new Cursor(1, new long[0]), answers.answer("cursor"));
        log.cursor("reader", answers.cursor());
        settle();
        // What is read is read beside what is written, and need not wait for it.
        assertThat(answers.heard())
                .filteredOn(answer -> !answer.equals("no cursor"))
                .endsWith("second at 1", "trim fenced by 2", "cursor fenced by 2");
        assertThat(answers.heard()).hasSize(6).contains("no cursor");
        assertThat(read(0, 10)).isEqualTo("[0:a] end 1");
    }

    @Test
    public void forgetsWhatIsTrimmedAndNothingElse() {
        log.takeover(1, answers.answer("owner"));
        append(1, "a", "b", "c");
        assertThat(trim(2)).isEqualTo("trim at 2");
        assertThat(read(0, 10)).isEqualTo("[2:c] end 3");
        assertThat(trim(1)).isEqualTo("trim at 2");
        assertThat(trim(99)).isEqualTo("trim at 3");
        assertThat(read(0, 10)).isEqualTo("[] end 3");
        append(1, "d");
        assertThat(read(0, 10)).isEqualTo("[3:d] end 4");
    }

    @Test
    public void remembersCursors() {
        log.takeover(1, answers.answer("owner"));
        append(1, "a", "b", "c");
        save("one", new Cursor(1, new long[] {5, -1}));
        save("two", new Cursor(3, new long[0]));
        save("one", new Cursor(2, new long[] {2}));
        assertThat(cursor("one")).isEqualTo("2[2]");
        assertThat(cursor("two")).isEqualTo("3[]");
        assertThat(cursor("three")).isEqualTo("no cursor");
    }

    @Test
    public void remembersTheStateOfACursorUntilItIsDeleted() {
        log.takeover(1, answers.answer("owner"));
        save("one", new Cursor(1, new long[] {5}, new byte[] {'x', 'y'}));
        save("two", new Cursor(2, new long[0], new byte[] {'z'}));
        log.deleteCursor(1, "two", answers.answer("delete"));
        settle();

        assertThat(cursor("one")).isEqualTo("1[5]xy");
        assertThat(cursor("two")).isEqualTo("no cursor");
    }

    @Test
    public void deletesRecordsCursorsAndRows() {
        log.takeover(1, answers.answer("owner"));
        change(row("a", "1"));
        append(1, "a", "b");
        save("one", new Cursor(1, new long[0]));
        log.delete(1, answers.answer("delete"));
        settle();

        assertThat(read(0, 10)).startsWith("[]");
        assertThat(scan(RowRange.ALL, 10, 100)).isEqualTo("[]");
        assertThat(cursor("one")).isEqualTo("no cursor");
    }

    @Test
    public void readsAndTrimsInsideALargeAppend() {
        log.takeover(1, answers.answer("owner"));
        append(1, IntStream.range(0, 20_000).mapToObj(i -> "r" + i).toArray(String[]::new));
        trim(5_001);
        close();
        log = open();

        assertThat(read(0, 10_000))
                .isEqualTo(
                        IntStream.range(5_001, 15_001).mapToObj(i -> i + ":r" + i).toList()
                                + " end 20000");
    }

    @Test
    public void readsARecordThatIsLargerThanTheBoundOnBytes() {
        log.takeover(1, answers.answer("owner"));
        append(1, "large", "b");
        log.read(0, 10, 1, answers.records());
        settle();

        assertThat(answers.heard().getLast()).startsWith("[0:large");
    }

    @Test
    public void findsEverythingAgain() {
        log.takeover(1, answers.answer("owner"));
        append(1, "a", "b", "c");
        trim(3);
        save("reader", new Cursor(2, new long[] {1}));
        close();
        log = open();
        assertThat(read(0, 10)).isEqualTo("[] end 3");
        assertThat(cursor("reader")).isEqualTo("2[1]");
        append(0, "x");
        assertThat(answers.heard()).last().isEqualTo("append fenced by 1");
        log.takeover(8, answers.answer("next"));
        append(8, "d");
        assertThat(read(0, 10)).isEqualTo("[3:d] end 4");
    }

    @Test
    public void tellsEverybodyWhenTheDiskFails() {
        log.takeover(1, answers.answer("owner"));
        settle();
        breakDisk(log);
        log.append(1, records("a"), answers.answer("one"));
        log.append(1, records("b"), answers.answer("two"));
        settle();
        assertThat(answers.heard()).hasSize(3);
        assertThat(answers.heard().get(1)).isEqualTo("one failed: UNKNOWN");
        assertThat(answers.heard().get(2)).startsWith("two failed: ");
    }

    @Test
    public void commitsRowsWithTheirRecordsAndCursorsOrNothing() {
        log.takeover(2, answers.answer("owner"));
        log.append(
                2,
                new Log.Append(
                        records("a"),
                        Map.of("c", new Cursor(7, new long[0])),
                        List.of(row("k", "1"))),
                answers.answer("append"));
        log.append(
                1,
                new Log.Append(records("b"), Map.of(), List.of(row("k", "2"), row("l", "3"))),
                answers.answer("late"));
        settle();

        assertThat(answers.heard()).endsWith("append at 0", "late fenced by 2");
        assertThat(read(0, 10)).isEqualTo("[0:a] end 1");
        assertThat(cursor("c")).isEqualTo("7[]");
        assertThat(scan(RowRange.ALL, 10, 100)).isEqualTo("[k=1]");
    }

    @Test
    public void appliesChangesOfRowsInOrderAndUsesNoOffset() {
        log.takeover(1, answers.answer("owner"));
        append(1, "record");
        change(row("a", "1"), row("b", "2"), row("ca", "3"), row("cb", "4"), row("d", ""));
        change(
                row("a", "5"),
                new RowChange.Delete(bytes("b")),
                new RowChange.Delete(bytes("absent")),
                new RowChange.DeleteRange(RowRange.withPrefix(bytes("c"))),
                row("cb", "6"));

        assertThat(answers.heard().getLast()).isEqualTo("rows at 1");
        log.getRows(records("d", "b", "ca", "cb", "a"), answers.rows());
        settle();
        assertThat(answers.heard().getLast()).isEqualTo("[d=, cb=6, a=5]");
        assertThat(read(0, 10)).isEqualTo("[0:record] end 1");
    }

    @Test
    public void scansRowsInUnsignedOrderWithinTheBounds() {
        log.takeover(1, answers.answer("owner"));
        save("b", new Cursor(1, new long[0]));
        change(row("é", "5"), row("b", "2"), row("c", "4"), row("ba", "3"), row("a", "1"));

        assertThat(scan(RowRange.ALL, 10, 100)).isEqualTo("[a=1, b=2, ba=3, c=4, é=5]");
        assertThat(scan(RowRange.ALL, 2, 100)).isEqualTo("[a=1, b=2]");
        assertThat(scan(RowRange.ALL, 10, 1)).isEqualTo("[a=1]");
        assertThat(scan(RowRange.ALL, 10, 5)).isEqualTo("[a=1, b=2, ba=3]");
        assertThat(scan(RowRange.ALL.after(row("b", "")), 1, 100)).isEqualTo("[ba=3]");
        assertThat(scan(RowRange.withPrefix(bytes("b")), 10, 100)).isEqualTo("[b=2, ba=3]");
        assertThat(scan(RowRange.withPrefix(new byte[] {'b', -1}), 10, 100)).isEqualTo("[]");
        assertThat(scan(new RowRange(bytes("c"), bytes("b")), 10, 100)).isEqualTo("[]");
    }

    @Test
    public void keepsRowsThroughTrimsAndRestarts() {
        log.takeover(1, answers.answer("owner"));
        append(1, "a", "b");
        change(row("k", "1"));
        trim(2);
        log.startAt(1, 40, answers.answer("start"));
        settle();
        close();
        log = open();

        assertThat(scan(RowRange.ALL, 10, 100)).isEqualTo("[k=1]");
    }

    @Test
    public void isClearedDownToOneRowWithOrWithoutItsRecords() {
        log.takeover(1, answers.answer("owner"));
        append(1, "a", "b");
        change(row("k", "1"));
        save("reader", new Cursor(1, new long[0]));

        log.untiered().clear(1, false, row("m", "2"), answers.answer("clear"));
        settle();
        assertThat(read(0, 10)).isEqualTo("[0:a, 1:b] end 2");
        assertThat(cursor("reader")).isEqualTo("no cursor");
        assertThat(scan(RowRange.ALL, 10, 100)).isEqualTo("[m=2]");

        log.untiered().clear(1, true, row("m", "3"), answers.answer("clear"));
        settle();
        close();
        log = open();
        log.takeover(2, answers.answer("owner"));
        append(2, "c");
        assertThat(read(0, 10)).isEqualTo("[0:c] end 1");
        assertThat(scan(RowRange.ALL, 10, 100)).isEqualTo("[m=3]");
    }

    @Test
    public void givesItsCursorsBackFromItsState() {
        log.takeover(1, answers.answer("owner"));
        save("reader", new Cursor(7, new long[] {5}, bytes("state")));
        change(row("k", "1"));
        List<Row> state = new CopyOnWriteArrayList<>();
        log.untiered().readState(new byte[0], 1_000, answers.rows(state::addAll));
        settle();
        log.untiered().clear(1, true, row("m", "2"), answers.answer("clear"));
        settle();

        log.untiered().writeState(1, state, answers.answer("state"));
        settle();

        assertThat(state).hasSize(1);
        assertThat(cursor("reader")).isEqualTo("7[5]state");
    }

    private void change(RowChange... rows) {
        log.append(1, new Log.Append(List.of(), Map.of(), List.of(rows)), answers.answer("rows"));
        settle();
    }

    private String scan(RowRange range, int max, int maxBytes) {
        log.scanRows(range, max, maxBytes, answers.rows());
        settle();
        return answers.heard().getLast();
    }

    private static Row row(String key, String value) {
        return new Row(bytes(key), bytes(value));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private void append(long epoch, String... texts) {
        log.append(epoch, records(texts), answers.answer("append"));
        settle();
    }

    private String read(long from, int max) {
        log.read(from, max, answers.records());
        settle();
        return answers.heard().getLast();
    }

    private String trim(long to) {
        log.trim(1, to, answers.answer("trim"));
        settle();
        return answers.heard().getLast();
    }

    private String cursor(String name) {
        log.cursor(name, answers.cursor());
        settle();
        return answers.heard().getLast();
    }

    private void save(String name, Cursor cursor) {
        log.saveCursor(1, name, cursor, answers.answer("save"));
        settle();
    }

    private void settle() {
        turn(log);
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(2))
                .until(answers::areComplete);
    }

    private static List<byte[]> records(String... texts) {
        return Stream.of(texts).map(LogContract::bytes).toList();
    }
}
