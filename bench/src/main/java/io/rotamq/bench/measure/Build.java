package io.rotamq.bench.measure;

import io.rotamq.bench.process.Cluster;
import io.rotamq.bench.process.Folder;
import io.rotamq.bench.process.Jvm;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Rivals;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.EtcdProcess;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Starts nodes and clusters of one build of RotaMQ, under one name in the tables. */
public record Build(
        String name,
        Workspace workspace,
        BrokerLauncher launcher,
        String javaOptions,
        List<String> overrides) {
    public static final List<String> NODES = List.of("N1", "N2", "N3");
    private static final String DEFAULT_JAVA_OPTIONS =
            "-Xmx2g " + Jvm.GC_LOG + " " + Rivals.FIXED_COMPILER_THREADS;

    public Build named(String other) {
        return new Build(other, workspace, launcher, javaOptions, overrides);
    }

    /** With a maximum heap such as 256m, unless --java-opts sets another. */
    public Build withHeap(String size) {
        return new Build(name, workspace, launcher, "-Xmx" + size + " " + javaOptions, overrides);
    }

    /** With a wrapper around its nodes, as in {@link BrokerLauncher#through}. */
    public Build through(List<String> wrapper) {
        return new Build(name, workspace, launcher.through(wrapper), javaOptions, overrides);
    }

    /** Starts one node. */
    public Node node(String... settings) throws IOException {
        return prepare(name, List.of(settings)).start();
    }

    public Cluster cluster(String... settings) throws IOException {
        return prepareCluster(settings).start();
    }

    /** Starts an etcd, and prepares the nodes N1, N2 and N3. */
    public Cluster prepareCluster(String... settings) throws IOException {
        EtcdProcess etcd = EtcdProcess.prepare(workspace, List.of(), "127.0.0.1").start();
        List<Node> nodes = new ArrayList<>();
        for (String node : NODES) {
            nodes.add(prepare(node, Commands.of(etcd.settingsFor(node), List.of(settings))));
        }
        return new Cluster(name, etcd, nodes);
    }

    /** Starts a cluster as {@code rotamq cluster init} makes it. */
    public Cluster clusterFromFolder(String... settings) throws IOException {
        return new Cluster(name, null, prepareFromFolder(settings)).start();
    }

    /** Creates a cluster folder, and prepares its nodes, which run their own etcd. */
    public List<Node> prepareFromFolder(String... settings) throws IOException {
        Folder folder = folder();
        List<Node> nodes = new ArrayList<>();
        for (String node : NODES) {
            nodes.add(prepare(node, Commands.of(folder.settingsFor(node), List.of(settings))));
        }
        return nodes;
    }

    /** Creates a cluster folder for the {@link #NODES}. */
    public Folder folder() throws IOException {
        return Folder.create(workspace, launcher, NODES.stream().map(Folder::onLoopback).toList());
    }

    /** A node that is not started yet. */
    public Node prepare(String node, List<String> settings) throws IOException {
        return new Node(
                workspace,
                node,
                launcher.withJavaOptions(Commands.words(DEFAULT_JAVA_OPTIONS + " " + javaOptions)),
                Commands.of(settings, overrides));
    }
}
