package io.rotamq.server.cluster.digest;

import io.rotamq.server.cluster.digest.NodeFiles.Copy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Compares the nodes' copies of one file at one moment. The copy that was changed last is the
 * reference, not that of the majority: after a token is revoked on one node, the majority is wrong.
 */
final class FileComparison {
    private final SharedFile file;
    private final SortedMap<String, Copy> copies = new TreeMap<>();

    /**
     * The nodes that have one content.
     *
     * @param changedAt when it first appeared, since copying a file makes it no newer; 0 if unknown
     */
    private record Version(Digest digest, List<String> nodes, long changedAt) {}

    private FileComparison(SharedFile file, Map<String, NodeFiles> byNode) {
        this.file = file;
        byNode.forEach((node, files) -> {
            Copy copy = files.copies().get(file.label());
            if (copy != null) {
                copies.put(node, copy);
            }
        });
    }

    static List<FileProblem> problems(Map<String, NodeFiles> byNode) {
        List<FileProblem> problems = new ArrayList<>();
        for (SharedFile file : SharedFile.values()) {
            FileComparison comparison = new FileComparison(file, byNode);
            problems.addAll(comparison.differences());
            problems.addAll(comparison.unapplied());
        }
        return problems;
    }

    private List<FileProblem> differences() {
        Map<Digest, List<String>> holders = new LinkedHashMap<>();
        copies.forEach((node, copy) ->
                holders.computeIfAbsent(copy.inForce(), _ -> new ArrayList<>()).add(node));
        List<Version> versions =
                holders.entrySet().stream()
                        .map(each -> version(each.getKey(), each.getValue()))
                        .sorted(
                                Comparator.comparing((Version each) ->
                                                !each.digest().equals(Digest.NONE))
                                        .thenComparingLong(Version::changedAt)
                                        .thenComparingInt(each -> each.nodes().size())
                                        .reversed())
                        .toList();
        List<FileProblem> problems = new ArrayList<>();
        for (Version other : versions.stream().skip(1).toList()) {
            other.nodes().forEach(node -> problems.add(differs(node, other, versions.getFirst())));
        }
        return problems;
    }

    private Version version(Digest digest, List<String> nodes) {
        long first =
                nodes.stream()
                        .mapToLong(node -> copyOf(node).changedAt())
                        .filter(time -> time > 0)
                        .min()
                        .orElse(0);
        return new Version(digest, nodes, first);
    }

    private FileProblem differs(String node, Version own, Version reference) {
        String others = String.join(", ", reference.nodes());
        if (own.digest().equals(Digest.NONE)) {
            return problem(
                    node,
                    FileProblem.DIFFERS,
                    "It has no %s, unlike %s".formatted(file.setting(), others),
                    "Give all nodes the same setting and the same file, and send them SIGHUP.");
        }
        boolean later = own.changedAt() > 0 && reference.changedAt() > own.changedAt();
        return problem(
                node,
                FileProblem.DIFFERS,
                "Its %s in %s differ from those of %s%s (%d here, %d there)"
                        .formatted(
                                file.content(),
                                placeOf(node),
                                others,
                                later ? ", which were changed later" : "",
                                own.digest().entries(),
                                reference.digest().entries()),
                "Check which copy is right, and put it on every node"
                        + (file == SharedFile.ACCESS_RULES ? ". Then send them SIGHUP." : "."));
    }

    private List<FileProblem> unapplied() {
        return copies.keySet().stream()
                .filter(node -> copyOf(node).unapplied())
                .map(this::notInForce)
                .toList();
    }

    private FileProblem notInForce(String node) {
        boolean unusable = copyOf(node).unusable();
        return problem(
                node,
                FileProblem.NOT_IN_FORCE,
                "The file %s %s, but the previous %s are still in force"
                        .formatted(
                                placeOf(node),
                                unusable ? "is missing or invalid" : "has changed",
                                file.content()),
                unusable
                        ? "Correct the file. After a SIGHUP, the node's log names the fault."
                        : "Send the node SIGHUP. If that does not help, its log says why.");
    }

    private String placeOf(String node) {
        return Objects.requireNonNullElse(copyOf(node).path(), file.setting());
    }

    private Copy copyOf(String node) {
        return Objects.requireNonNull(copies.get(node));
    }

    private FileProblem problem(String node, String kind, String text, String fix) {
        return new FileProblem(node, file.label(), kind, text, fix);
    }
}
