package io.sluice.tenantmanager.spi;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Keeps this node's record of the keys in use from one start to the next. Its methods block. */
public interface KeyUseStore {
    /** What the previous run saved last; no lines at the first start. Empty if that run has left no record. */
    Optional<List<String>> load() throws IOException;

    void save(List<String> lines) throws IOException;
}
