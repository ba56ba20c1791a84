package io.rotamq.core.durablegroup.conversion;

import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.StreamException;
import java.util.function.UnaryOperator;

/** Where an import records that it is complete. Any thread. */
@FunctionalInterface
public interface ImportCatalog {
    /** The callback follows the commit. */
    void change(UnaryOperator<Catalog> change, Callback<Catalog> then) throws StreamException;
}
