package io.sluice.tenantmanager.fakes;

import io.sluice.log.api.LogBackup;
import io.sluice.log.api.LogNode;
import io.sluice.log.api.LogStateMachine;
import io.sluice.log.api.MemoryLog;
import io.sluice.log.api.ReplicatedLog;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A node with one {@link MemoryLog}. Its entries outlive {@link #close}, so that opening again replays them. */
public final class MemoryLogNode implements LogNode {
    private volatile @Nullable MemoryLog log;
    private volatile @Nullable LogStateMachine machine;
    private volatile boolean unavailable;
    private volatile long leadsBeforeOpenMs;

    /** From now on {@link #open} returns so long after the machine leads. */
    public void leadsBeforeOpen(long ms) {
        leadsBeforeOpenMs = ms;
    }

    /** The machine of the open log. */
    public LogStateMachine machine() {
        return Objects.requireNonNull(machine);
    }

    /** All entries, as text. */
    public String text() {
        StringBuilder text = new StringBuilder();
        entries().forEach(entry -> text.append(StandardCharsets.UTF_8.decode(entry.duplicate())));
        return text.toString();
    }

    /** From now on appends fail. */
    public void unavailable(boolean value) {
        unavailable = value;
        if (log != null) {
            log.failAppends(value);
        }
    }

    private List<ByteBuffer> entries() {
        return log == null ? List.of() : log.entries();
    }

    @Override
    public ReplicatedLog open(String name, LogStateMachine machine) {
        this.machine = machine;
        log = new MemoryLog(name, machine, entries());
        log.failAppends(unavailable);
        log.lead();
        CompletableFuture.runAsync(
                        () -> {}, CompletableFuture.delayedExecutor(leadsBeforeOpenMs, TimeUnit.MILLISECONDS))
                .join();
        return log;
    }

    @Override
    public void create(String name) {}

    @Override
    public void drop(String name) {
        close();
        log = null;
    }

    @Override
    public LogBackup backup(String name) {
        return new OneFileBackup();
    }

    @Override
    public int port() {
        return 0;
    }

    @Override
    public void close() {
        if (log != null) {
            log.close();
        }
    }
}
