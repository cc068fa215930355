package io.sluice.tenantmanager.fakes;

import io.sluice.log.api.LogBackup;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The backup of a log that has one file of one byte. */
final class OneFileBackup implements LogBackup {
    @Override
    public CompletionStage<Void> prepare() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void pause() {}

    @Override
    public void resume() {}

    @Override
    public Image linkFiles() {
        return new Image("sluice", 1, 7, 7, new TreeMap<>(Map.of("state/machine", 1L)));
    }

    @Override
    public String checksum(String file) {
        return "0".repeat(64);
    }

    @Override
    public byte[] read(String file, long offsetBytes, int maxBytes) {
        return new byte[1];
    }

    @Override
    public void release() {}
}
