package io.rotamq.outputs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.TestBroker;
import io.rotamq.worker.GroupOptions;
import io.rotamq.worker.Worker;
import io.rotamq.worker.client.HiveMqConnector;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.jdbc.JdbcStore;
import io.rotamq.workers.runner.RunningWork;
import java.nio.file.Path;
import java.sql.SQLException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runners of one group with a SQLite file each. */
class OneDatabaseIT {
    private static final String TABLE = "CREATE TABLE job (serial INTEGER PRIMARY KEY, key, n)";
    private static final String INSERT = "INSERT INTO job (key, n) VALUES (:key, :payload)";

    @TempDir private Path directory;
    @AutoClose private TestBroker broker;
    private DatabasePool first;
    private DatabasePool second;

    @BeforeEach
    void createPool() throws SQLException {
        broker = ExactlyOnceIT.administered(directory.resolve("data"));
        first = new DatabasePool(broker, sqlite("first.db")).execute(TABLE);
        first.rotamq("groups", "create", first.name, first.name + "/#", "--key=topic-level:2");
        second = first.into(sqlite("second.db")).execute(TABLE);
    }

    private String sqlite(String file) {
        return "jdbc:sqlite:" + directory.resolve(file).toUri();
    }

    private static String refusal(DatabasePool pool, Object... options) {
        try (RunningWork work = pool.work(INSERT, options)) {
            DatabasePool.assertExits(work, 1);
            return work.log();
        }
    }

    @Test
    void theSecondDatabaseIsRefusedAndASecondRunnerOfTheFirstIsNot() throws SQLException {
        try (RunningWork _ = first.work(INSERT).awaitSubscribed();
                RunningWork _ = first.work(INSERT).awaitSubscribed()) {
            assertThat(refusal(second)).contains("writes to another database", "first.db");

            first.publish("a1", "a2", "a3");
            first.awaitNoLag();
        }

        assertThat(first.jobs()).containsExactly("a1", "a2", "a3");
        assertThat(second.jobs()).isEmpty();
    }

    @Test
    void theGroupRemembersItsDatabaseThroughEditsAndARestartUntilItIsReplaced() throws Exception {
        first.publish("a1");
        first.drain(INSERT);
        first.rotamq("groups", "set", first.name, "--max-inflight=7");
        first.rotamq("groups", "set", first.name, "--partitions=3");
        first.drain(INSERT);
        broker.close();
        broker = ExactlyOnceIT.administered(directory.resolve("data"));
        first = first.at(broker.port(), broker.admin());
        second = first.into(second.url);
        first.publish("a2");

        String remedy = refusal(second).replaceAll("(?s).*(--replace-database) (\\w+).*", "$1=$2");
        second.drain(INSERT, remedy);
        first.publish("a3");
        second.drain(INSERT);

        assertThat(refusal(first)).contains("second.db");
        assertThat(first.jobs()).containsExactly("a1");
        assertThat(second.jobs()).containsExactly("a2", "a3");
    }

    private Worker library(JdbcStore store, GroupOptions options) {
        return Worker.builder(HiveMqConnector.to("127.0.0.1", broker.port()), Fresh.id())
                .subscribe("$share/%s/%<s/#".formatted(first.name), options)
                .start(Gate.latestState(store).build((_, _) -> {}));
    }

    @Test
    void theJavaLibraryIsHeldToTheSameRule() {
        try (JdbcStore one = JdbcStore.open(first.url);
                JdbcStore other = JdbcStore.open(second.url)) {
            library(one, GroupOptions.DEFAULT).close();
            first.drain(INSERT);

            assertThatThrownBy(() -> library(other, GroupOptions.DEFAULT))
                    .hasMessageContaining("no other store");
            String id = one.identity().orElseThrow().id();
            assertThat(first.rotamq("clients", "refusals")).contains("with the id " + id);

            library(other, GroupOptions.DEFAULT.withReplacedDatabases(id)).close();
            assertThat(refusal(first)).contains("second.db");
        }
    }

    @Test
    void keyFiltersDivideTheKeysAmongDatabases() throws SQLException {
        try (RunningWork _ = first.work(INSERT, "--key-filter=a*").awaitSubscribed();
                RunningWork _ = second.work(INSERT, "--key-filter=b*").awaitSubscribed()) {
            assertThat(refusal(second, "--key-filter=?")).contains("first.db");

            first.publish("a1", "b1", "b2", "a2");
            first.awaitNoLag();
        }

        assertThat(first.jobs()).containsExactly("a1", "a2");
        assertThat(second.jobs()).containsExactly("b1", "b2");
    }
}
