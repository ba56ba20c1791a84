package io.rotamq.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.conditions.ArchConditions.onlyDependOnClassesThat;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.rotamq.core.store.SnapshotItems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What each module may know, beyond the order of modules that Maven enforces. */
class ModulesTest {
    /** What the module cluster is there to hide. */
    private static final String[] ITS_LIBRARIES = {
        "io.grpc..", "io.etcd..", "dev.failsafe..", "com.google.protobuf..",
    };

    /** The server, and the modules that only it puts together. */
    private static final String[] SERVER_MODULES = {
        "io.rotamq.server..",
        "io.rotamq.config..",
        "io.rotamq.api..",
        "io.rotamq.bridge..",
        "io.rotamq.commands..",
    };

    static List<String> modulesWithCode() {
        return Poms.modules().stream().filter(name -> !name.equals("integration-tests")).toList();
    }

    @Test
    void theRulesSeeEveryModule() {
        assertThat(modulesWithCode())
                .contains("core", "server")
                .filteredOn(module -> !Set.of("bench", "testkit").contains(module))
                .allMatch(module -> Production.CLASSES.containPackage("io.rotamq." + module));
    }

    @ParameterizedTest
    @MethodSource("modulesWithCode")
    void everyPackageIsNamedAfterItsModule(String module) throws IOException {
        Path sources = Path.of("..", module, "src/main/java");
        try (Stream<Path> files = Files.walk(sources)) {
            assertThat(files.filter(file -> file.toString().endsWith(".java")))
                    .isNotEmpty()
                    .allMatch(file -> file.startsWith(sources.resolve("io/rotamq/" + module)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"config", "api"})
    void theSettingsAndTheApiFrameworkNeedOnlyTheCore(String module) {
        assertThat(Poms.dependencies(module))
                .filteredOn(name -> name.startsWith("io.rotamq:"))
                .containsExactlyInAnyOrder(
                        "io.rotamq:rotamq-core",
                        "io.rotamq:rotamq-mqtt",
                        "io.rotamq:rotamq-formats");
    }

    @ParameterizedTest
    @CsvSource({
        "org.apache.kafka, runner",
        "org.postgresql, runner",
        "org.xerial, runner",
        "io.grpc, cluster",
        "io.etcd, cluster"
    })
    void kafkaJdbcDriversAndGrpcComeOnlyWithTheModuleThatUsesThem(String group, String user) {
        assertThat(modulesWithCode())
                .filteredOn(module ->
                        Poms.dependencies(module).stream()
                                .anyMatch(name -> name.startsWith(group + ":")))
                .containsExactlyInAnyOrder(user, "server", "bench");
    }

    @Test
    void mqttKnowsOnlyItselfAndBuffers() {
        classes()
                .that()
                .resideInAPackage("io.rotamq.mqtt..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.rotamq.mqtt..",
                        "java..",
                        "org.jspecify..",
                        "io.netty.buffer..",
                        "io.netty.util..")
                .check(Production.CLASSES);
    }

    @Test
    void formatsKnowsNoOtherModule() {
        classes()
                .that()
                .resideInAPackage("io.rotamq.formats..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.rotamq.formats..",
                        "java..",
                        "javax.crypto..",
                        "javax.net.ssl..",
                        "javax.security.auth.x500..",
                        "org.jspecify..",
                        "org.bouncycastle..",
                        "org.snakeyaml.engine.v2.api")
                .because("the broker and the tools share it")
                .check(Production.CLASSES);
    }

    @Test
    void coreKnowsOnlyItselfMqttAndNumbers() {
        classes()
                .that()
                .resideInAPackage("io.rotamq.core..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.rotamq.core..",
                        "io.rotamq.mqtt..",
                        "io.rotamq.formats",
                        "java..",
                        "org.jspecify..",
                        "org.jctools..")
                .because(
                        "the core is reached through its ports and knows neither buffers nor"
                                + " channels")
                .check(Production.CLASSES);
    }

    @Test
    void onlyTheTransportKnowsHowPacketsLookAsBytes() {
        noClasses()
                .that()
                .resideInAnyPackage("io.rotamq.mqtt", "io.rotamq.mqtt.topic", "io.rotamq.core..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.rotamq.mqtt.codec")
                .check(Production.CLASSES);
        noClasses()
                .that()
                .resideInAPackage("io.rotamq.mqtt.topic")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.rotamq.mqtt")
                .because("packets have topics, and topics come without packets")
                .check(Production.CLASSES);
    }

    @Test
    void storageKnowsOnlyThePortsOfTheCoreAndItsEngines() {
        classes()
                .that()
                .resideInAPackage("io.rotamq.storage..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.rotamq.storage..",
                        "io.rotamq.core.port",
                        "java..",
                        "org.jspecify..",
                        "com.sun.management",
                        "org.rocksdb..",
                        "software.amazon.awssdk..",
                        "org.slf4j..")
                .check(Production.CLASSES);
    }

    @Test
    void onlyStorageKnowsRocksDb() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.rotamq.storage..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.rocksdb..")
                .check(Production.CLASSES);
    }

    @Test
    void clusterKnowsOnlyWhatNodesTellEachOther() {
        classes()
                .that()
                .resideInAPackage("io.rotamq.cluster..")
                .should(
                        onlyDependOnClassesThat(
                                resideInAnyPackage(
                                                "io.rotamq.cluster..",
                                                "io.rotamq.formats",
                                                "io.rotamq.formats.address",
                                                "io.rotamq.formats.limit",
                                                "io.rotamq.formats.tls",
                                                "io.rotamq.core.cluster.link",
                                                "io.rotamq.core.cluster.registry",
                                                "io.rotamq.mqtt",
                                                "io.rotamq.mqtt.topic",
                                                "java..",
                                                "javax.crypto..",
                                                "javax.net.ssl..",
                                                "org.jspecify..",
                                                "org.jctools..",
                                                "org.slf4j..",
                                                "io.netty..")
                                        .or(resideInAnyPackage(ITS_LIBRARIES))
                                        .or(belongTo(type(SnapshotItems.class)))))
                .because(
                        "frames and entries are the core's, and only a snapshot's items are needed"
                                + " besides")
                .check(Production.CLASSES);
    }

    @Test
    void onlyClusterKnowsGrpcEtcdAndFailsafe() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.rotamq.cluster..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(ITS_LIBRARIES)
                .check(Production.CLASSES);
    }

    @Test
    void onlyTheHttpServerKnowsJetty() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.rotamq.api.http")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.eclipse.jetty..")
                .check(Production.CLASSES);
    }

    @Test
    void storageAndClusterDoNotKnowEachOtherNorTheServer() {
        noClasses()
                .that()
                .resideInAPackage("io.rotamq.storage..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.rotamq.cluster..")
                .orShould()
                .dependOnClassesThat()
                .resideInAnyPackage(SERVER_MODULES)
                .allowEmptyShould(true)
                .check(Production.CLASSES);
        noClasses()
                .that()
                .resideInAPackage("io.rotamq.cluster..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.rotamq.storage..")
                .orShould()
                .dependOnClassesThat()
                .resideInAnyPackage(SERVER_MODULES)
                .allowEmptyShould(true)
                .check(Production.CLASSES);
    }

    @Test
    void theBrokerDependsOnNeitherTheBenchmarksNorTheWorkerLibrary() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.rotamq.bench..",
                        "io.rotamq.tools..",
                        "io.rotamq.runner..",
                        "io.rotamq.worker..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.rotamq.bench..", "io.rotamq.worker..")
                .check(Production.CLASSES);
    }

    @Test
    void nothingShippedDependsOnTheLaunchersOfTestsAndBenchmarks() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.rotamq.testkit..")
                .check(Production.CLASSES);
    }

    @Test
    void packagesDependOnEachOtherInOneDirection() {
        slices().assignedFrom(new EachPackage())
                .should()
                .beFreeOfCycles()
                .check(Production.CLASSES);
    }

    private static final class EachPackage implements SliceAssignment {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            return SliceIdentifier.of(type.getPackageName());
        }

        @Override
        public String getDescription() {
            return "packages";
        }
    }

    @Test
    void noFeatureOfTheCoreRefersToItsRootPackage() {
        noClasses()
                .that()
                .resideInAPackage("io.rotamq.core.*..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.rotamq.core")
                .because("Node and Shard pass each feature the collaborators that it needs")
                .check(Production.CLASSES);
    }

    @Test
    void theRootOfTheCoreOnlyComposes() {
        classes()
                .that()
                .resideInAPackage("io.rotamq.core")
                .and()
                .areTopLevelClasses()
                .should()
                .haveNameMatching(
                        ".*\\.(Node|Shard|ShardPort|Mailbox|Task|Client|Submissions|package-info"
                            + "|NodePort|ShardPublishPort|SharedState|SysStatistics|TaskRunner)")
                .check(Production.CLASSES);
    }

    @Test
    void theWorkerLibraryAndTheToolsKnowNoBrokerModule() {
        noClasses()
                .that()
                .resideInAnyPackage("io.rotamq.worker..", "io.rotamq.tools..", "io.rotamq.runner..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.rotamq.mqtt..",
                        "io.rotamq.core..",
                        "io.rotamq.storage..",
                        "io.rotamq.cluster..")
                .orShould()
                .dependOnClassesThat()
                .resideInAnyPackage(SERVER_MODULES)
                .check(Production.CLASSES);
    }

    @Test
    void onlyTheColdTierKnowsS3() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.rotamq.storage.cold")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("software.amazon.awssdk..")
                .check(Production.CLASSES);
    }

    @Test
    void replicationKnowsOnlyPortsAndStorageAndHidesRatis() {
        classes()
                .that()
                .resideInAPackage("io.rotamq.replication..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.rotamq.replication..",
                        "io.rotamq.storage..",
                        "io.rotamq.core.port",
                        "io.rotamq.core.cluster.registry",
                        "io.rotamq.core.cluster.replica",
                        "io.rotamq.formats.limit",
                        "java..",
                        "javax.net.ssl..",
                        "org.apache.ratis..",
                        "org.jspecify..",
                        "org.slf4j..")
                .check(Production.CLASSES);
        noClasses()
                .that()
                .resideOutsideOfPackage("io.rotamq.replication.raft..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.ratis..")
                .check(Production.CLASSES);
    }
}
