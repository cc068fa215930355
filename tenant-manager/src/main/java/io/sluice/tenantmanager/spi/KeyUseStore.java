package io.sluice.tenantmanager.spi;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Stores this node's record of recently used API keys across restarts, as lines of text. Its methods block. */
public interface KeyUseStore {
    /**
     * Returns the lines that the node saved last. The list is empty at the node's first start. The optional is empty if
     * the previous run left no record, so that its use of API keys is unknown.
     */
    Optional<List<String>> load() throws IOException;

    void save(List<String> lines) throws IOException;
}
