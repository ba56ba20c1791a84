package io.rotamq.core.publish.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** What a tree consists of at a moment when nobody writes. */
record TreeShape(int nodes, int values, int slots) {

    /**
     * Counts a tree, and fails if it has a node, a table or a slot without a reason to be there.
     */
    static <V> TreeShape of(LevelTree<V> tree) {
        Deque<TrieNode<V>> waiting = new ArrayDeque<>(children(tree.root()));
        int nodes = 0;
        int values = 0;
        int slots = slots(tree.root());
        while (!waiting.isEmpty()) {
            TrieNode<V> node = waiting.pop();
            nodes++;
            slots += slots(node);
            if (node.value() != null) {
                values++;
            } else {
                assertThat(node.children())
                        .as("below a node without value")
                        .isInstanceOf(Fork.class);
            }
            waiting.addAll(children(node));
        }
        assertThat(tree.size()).isEqualTo(values);
        return new TreeShape(nodes, values, slots);
    }

    private static <V> int slots(TrieNode<V> node) {
        int slots = 0;
        if (node.children() instanceof Fork<V> fork) {
            for (Table<V> table : new LinkedHashSet<>(List.of(fork.tables()))) {
                slots += table.slots().length;
            }
        }
        return slots;
    }

    private static <V> List<TrieNode<V>> children(TrieNode<V> node) {
        return switch (node.children()) {
            case null -> List.of();
            case TrieNode<V> only -> List.of(only);
            case Fork<V> fork -> children(fork);
        };
    }

    private static <V> List<TrieNode<V>> children(Fork<V> fork) {
        List<TrieNode<V>> nodes = new ArrayList<>();
        Set<Table<V>> tables = new LinkedHashSet<>(List.of(fork.tables()));
        tables.forEach(table -> nodes.addAll(literals(table)));
        assertThat(tables.size())
                .as("tables for %d literals", nodes.size())
                .isLessThanOrEqualTo(1 + nodes.size() / 64);
        nodes.add(fork.plus());
        nodes.add(fork.many());
        nodes.removeIf(node -> node == null);
        assertThat(nodes).as("nodes at a fork").hasSizeGreaterThan(1);
        return nodes;
    }

    private static <V> List<TrieNode<V>> literals(Table<V> table) {
        List<TrieNode<V>> literals = new ArrayList<>();
        TrieNode<V>[] slots = table.slots();
        for (int i = 0; i < slots.length; i++) {
            TrieNode<V> node = Table.slot(slots, i);
            if (node != null) {
                literals.add(node);
            }
        }
        assertThat(literals).hasSize(table.literals());
        assertThat(slots.length)
                .as("slots for %d literals", literals.size())
                .isLessThanOrEqualTo(Math.max(8 * literals.size(), 4));
        return literals;
    }
}
