package io.sluice.tenantmanager.spi;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Stores this node's record of recently used API keys across restarts. Its methods block. */
public interface KeyUseStore {
    /**
     * Returns the lines that the previous run saved last: none at the first start, and nothing if that run left no
     * record.
     */
    Optional<List<String>> load() throws IOException;

    void save(List<String> lines) throws IOException;
}
