package io.sluice.tenantmanager.transfer;

import java.io.IOException;

/** The client that has requested an export or import. Safe for any thread. */
@FunctionalInterface
public interface TransferClient {
    /**
     * Keeps the client's request from timing out while its transfer waits.
     *
     * @throws IOException if the client has disconnected
     */
    void keepAlive() throws IOException;
}
