package io.sluice.connect.mirror;

import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.connect.run.ConnectorStatus;
import io.sluice.protocol.ErrorCode;
import java.util.concurrent.CompletableFuture;

/**
 * What the streams of a mirror share while it is the active instance and its connection to the source lasts.
 *
 * @param lost done when the client of the source has lost its connection
 */
record MirrorRun(
        Mirror mirror,
        SluiceClient source,
        CompletableFuture<Void> lost,
        SluiceClient target,
        ConnectorStatus status,
        ReadBudget budget,
        SchemaCopier schemas) {
    MirrorSettings settings() {
        return mirror.settings();
    }

    /** Call it before each commit: after a reconnect, the source may be a restored cluster. */
    void requireSameSource() {
        if (lost.isDone()) {
            throw new SluiceException(ErrorCode.UNAVAILABLE, "the connection to the source is lost");
        }
    }
}
