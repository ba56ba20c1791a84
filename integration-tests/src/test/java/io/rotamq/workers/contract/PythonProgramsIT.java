package io.rotamq.workers.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.TestCluster;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.worker.testkit.Postgres;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The Python package inside programs that have forks, signals, loops and databases of their own.
 */
@Execution(ExecutionMode.CONCURRENT)
class PythonProgramsIT {
    @TempDir private static Path shared;
    @AutoClose private static BrokerProcess broker;
    private static String interpreter = "";

    private final List<Child> programs = new ArrayList<>();
    @TempDir private Path directory;
    private ContractGroup group;

    @BeforeAll
    static void start() throws IOException {
        ProcessBuilder install =
                new ProcessBuilder("../scripts/install/python-environment", "frameworks")
                        .redirectError(ProcessBuilder.Redirect.INHERIT);
        interpreter =
                new Child(install, shared.resolve("installed")).awaitExit().strip() + "/bin/python";
        broker =
                BrokerProcess.start(
                        shared.resolve("data"), BrokerProcess.ADMINISTERED, "storage.sync=os");
        // Through a saved context, the guide's programs find this broker as they are.
        write(
                shared.resolve("rotamq/contexts/test.json"),
                "{\"broker\": \"127.0.0.1:%d\"}".formatted(broker.port()));
    }

    @BeforeEach
    void createGroup() {
        group =
                new ContractGroup(
                        broker.admin(), directory, List.of(broker.port()), "--retry-delay=50ms");
    }

    @AfterEach
    void stopPrograms() {
        programs.forEach(Child::kill);
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private Child python(Object... arguments) throws IOException {
        ProcessBuilder python =
                Commands.builder(Commands.of(interpreter, "-B", "-u", Commands.of(arguments)))
                        .directory(directory.toFile());
        python.environment().put("PYTHONPATH", WorkerPackages.CLIENTS + "/python/src:.");
        python.environment().put("XDG_CONFIG_HOME", shared.toString());
        python.environment().put("ROTAMQ_CONTEXT", "test");
        programs.add(new Child(python, directory.resolve("log" + programs.size())));
        return programs.getLast();
    }

    private Child script(String code) throws IOException {
        write(
                directory.resolve("program.py"),
                """
                import asyncio, logging, multiprocessing, os, signal, sys, time, rotamq
                logging.basicConfig(level=logging.INFO)
                GROUP = "%s"
                %s\
                """
                        .formatted(group.name, code));
        return python("program.py");
    }

    private String recipe(String heading) throws IOException {
        Matcher code =
                Pattern.compile("(?s)### " + heading + "\n.*?```python\n(.*?)```")
                        .matcher(Files.readString(Path.of("../docs/guides/write-a-worker.md")));
        assertThat(code.find()).as(heading).isTrue();
        return code.group(1).replace("shipping", group.name);
    }

    private static void assertExits(Child program, int status, String... printed)
            throws IOException {
        assertThat(program.awaitStatus(TestCluster.PATIENCE))
                .as(program.output())
                .isEqualTo(status);
        for (String text : printed) {
            assertThat(program.output()).contains(text);
        }
    }

    private static void awaitOutput(Child program, String text) {
        program.await(text, () -> program.output().contains(text));
    }

    private void release() throws IOException {
        Files.createFile(directory.resolve("released"));
    }

    @Test
    void itsOwnTestsPassUnderPytest() throws IOException {
        Path tests = WorkerPackages.CLIENTS.resolve("python/tests");
        assertExits(python("-m", "pytest", "-p", "no:cacheprovider", tests), 0, " passed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"def", "async def"})
    void aHandlerUsesPoolsOfProcesses(String definition) throws IOException {
        group.publish("a", "1", "2");
        Child worker =
                script(
                        """
                        from concurrent.futures import ProcessPoolExecutor
                        def square(job): return job.json() ** 2
                        %s handle(job):
                            with multiprocessing.Pool(2) as pool:
                                pool.apply_async(time.sleep, (600,))
                                print("pool", pool.apply(square, (job,)))
                            with ProcessPoolExecutor(2) as executor:
                                print("executor", executor.submit(square, job).result())
                            for _ in range(20):  # a signal in a child's first moments
                                child = multiprocessing.Process(target=time.sleep, args=(600,))
                                child.start()
                                child.terminate()
                                child.join()
                                assert child.exitcode == -signal.SIGTERM
                            if (child := os.fork()) == 0:
                                sys.exit(3)
                            print("status", os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]))
                        rotamq.work(GROUP, handle, until_empty=True)
                        """
                                .formatted(definition));

        assertExits(worker, 0, "pool 4", "executor 4", "status 3", "2 done, 0 retried");
    }

    @Test
    void aSurvivingChildDoesNotHoldTheConnection() throws IOException {
        group.publish("a", "1");
        Child worker =
                script(
                        """
                        def handle(job):
                            multiprocessing.Process(target=time.sleep, args=(600,)).start()
                            print("forked")
                        rotamq.work(GROUP, handle, client_id=GROUP, keep_alive=600)
                        """);
        awaitOutput(worker, "forked");
        List<ProcessHandle> children = worker.handle().children().toList();
        try {
            assertThat(isConnected()).isTrue();
            worker.signal("KILL");

            TestCluster.eventually().until(() -> !isConnected());
            assertThat(children).singleElement().matches(ProcessHandle::isAlive);
        } finally {
            children.forEach(ProcessHandle::destroyForcibly);
        }
    }

    private boolean isConnected() {
        return group.json("clients", "list").toString().contains('"' + group.name + '"');
    }

    @Test
    void theProgramsSignalHandlerIsCalledAndItsExitWaitsForTheRunningJob() throws IOException {
        group.publish("a", "1");
        Child worker =
                script(
                        """
                        def leave(*_):
                            os.write(1, b"signalled")
                            sys.exit(7)
                        def handle(job):
                            print("started")
                            while not os.path.exists("released"):
                                time.sleep(0.02)
                        signal.signal(signal.SIGTERM, leave)
                        rotamq.work(GROUP, handle, drain_timeout=600)
                        """);
        awaitOutput(worker, "started");

        worker.signal("TERM");
        awaitOutput(worker, "signalled");
        release();

        assertExits(worker, 7, "stopped: 1 done");
    }

    @Test
    void eachTaskStartsWithTheProgramsContextVariables() throws IOException {
        group.publish("a", "1", "2");
        Child worker =
                script(
                        """
                        import contextvars
                        user = contextvars.ContextVar("user")
                        async def handle(job):
                            print("job", job.json(), "of", user.get())
                            user.set("an earlier job")
                        user.set("the program")
                        asyncio.run(rotamq.work_async(GROUP, handle, until_empty=True))
                        """);

        assertExits(worker, 0, "job 1 of the program", "job 2 of the program");
    }

    @Test
    void cancellingTheWorkerStopsItsJobAndCostsNoAttempt() throws IOException {
        group.publish("a", "1");
        Child worker =
                script(
                        """
                        async def main():
                            async def handle(job):
                                worker.cancel()
                                try:
                                    await asyncio.sleep(600)
                                finally:
                                    await asyncio.sleep(0.1)
                                    print("cleaned up")
                            worker = asyncio.create_task(rotamq.work_async(GROUP, handle))
                            await asyncio.wait([worker])
                            print("cancelled:", worker.cancelled(), "tasks:", len(asyncio.all_tasks()))
                        asyncio.run(main())
                        """);

        assertExits(worker, 0, "cleaned up", "cancelled: True tasks: 1");
        TestCluster.eventually().until(() -> group.jobs().contains("\"state\":\"waiting\""));
        assertThat(group.jobs()).contains("\"failing-since\":null");
    }

    @Test
    void aJobThatIsToldToStopLastsAsLongAsTheWorkThatItGaveToAnExecutor() throws IOException {
        group.publish("a", "1");
        Child worker =
                script(
                        """
                        from concurrent.futures import ProcessPoolExecutor
                        def compute():
                            while not os.path.exists("released"):
                                time.sleep(0.02)
                        executor = ProcessPoolExecutor(1)
                        rotamq.work(GROUP, lambda job: executor.submit(compute), timeout=1)
                        """);

        awaitOutput(worker, "runs on and keeps its slot");
        assertThat(worker.output()).doesNotContain("longer than the timeout");
        release();

        awaitOutput(worker, "longer than the timeout");
        group.awaitEmpty();
    }

    /** Without {@code stop}, the worker shares the signals with the server. */
    @ParameterizedTest
    @ValueSource(strings = {", stop=stop", ""})
    void inFastApiASigtermEndsTheServerAfterTheRunningJob(String stop) throws IOException {
        String ship =
                """
                import os
                async def ship(payload):
                    print("started")
                    while not os.path.exists("released"):
                        await asyncio.sleep(0.02)
                """;
        write(
                directory.resolve("shop.py"),
                recipe("In FastAPI").replace(", stop=stop", stop) + ship);
        group.publish("a", "1");
        int port = FreePort.take();
        Child server =
                python(
                        "-m",
                        "uvicorn",
                        "shop:app",
                        "--loop=uvloop",
                        "--host=127.0.0.1",
                        "--port",
                        port);
        awaitOutput(server, "started");
        awaitOutput(server, "Uvicorn running");
        URLConnection health =
                URI.create("http://127.0.0.1:" + port + "/health").toURL().openConnection();
        health.setReadTimeout((int) TestCluster.PATIENCE.toMillis());
        try (InputStream answer = health.getInputStream()) {
            assertThat(answer).hasContent("null");
        }

        server.signal("TERM");
        awaitOutput(server, "Waiting for application shutdown");
        release();

        server.awaitStatus(TestCluster.PATIENCE);
        assertThat(server.output()).contains("Application shutdown complete");
        group.awaitEmpty();
    }

    @Test
    void inDjangoJobsSucceedAgainAfterARestartOfTheDatabase() throws Exception {
        try (Postgres database = Postgres.separate()) {
            write(directory.resolve("shop/management/commands/ship.py"), recipe("In Django"));
            write(directory.resolve("shop/__init__.py"), "");
            write(
                    directory.resolve("shop/models.py"),
                    """
                    from django.db import models
                    class Parcel(models.Model):
                        job = models.TextField(primary_key=True)
                        depot = models.TextField()
                    """);
            write(
                    directory.resolve("settings.py"),
                    """
                    INSTALLED_APPS = ["shop"]
                    DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "NAME": "postgres",
                        "USER": "test", "HOST": "127.0.0.1", "PORT": %d, "CONN_MAX_AGE": 600}}
                    """
                            .formatted(database.port));
            assertExits(django("migrate", "--run-syncdb"), 0);
            Child worker = django("ship");
            group.publish("a", "1");
            group.awaitEmpty();

            database.crash();
            group.publish("b", "2");
            TestCluster.eventually().until(() -> group.jobs().contains("OperationalError"));
            database.start();
            group.publish("c", "3");

            group.awaitEmpty();
            worker.signal("TERM");
            assertExits(worker, 0);
            String depots = "print(sorted(each.depot for each in Parcel.objects.all()))";
            assertExits(django("shell", "-c", depots), 0, "['a', 'b', 'c']");
        }
    }

    private Child django(String... arguments) throws IOException {
        return python("-m", "django", List.of(arguments), "--settings=settings");
    }
}
