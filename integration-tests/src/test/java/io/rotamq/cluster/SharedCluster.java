package io.rotamq.cluster;

import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.StoreScope;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Supplies one {@link ThreeNodes} with default settings to every class that asks, because a start
 * costs more than most classes' tests. Tests use fresh names, undo partitions and must not close
 * it.
 */
final class SharedCluster implements ParameterResolver {
    private record Running(Path directory, ThreeNodes nodes) implements AutoCloseable {
        static Running start() {
            try {
                Path directory = Files.createTempDirectory("rotamq-cluster-");
                return new Running(directory, ThreeNodes.start(directory));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() throws IOException {
            nodes.close();
            DurableFiles.delete(directory);
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == ThreeNodes.class;
    }

    @Override
    public ThreeNodes resolveParameter(ParameterContext parameter, ExtensionContext context) {
        ThreeNodes nodes =
                context.getStore(StoreScope.LAUNCHER_SESSION, Namespace.create(SharedCluster.class))
                        .computeIfAbsent(Running.class, _ -> Running.start(), Running.class)
                        .nodes();
        // An earlier class may have stopped a node.
        nodes.all().stream().filter(node -> node.pid() == 0).forEach(BrokerNode::start);
        nodes.awaitWhole();
        return nodes;
    }
}
