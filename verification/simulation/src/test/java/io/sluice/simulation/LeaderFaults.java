package io.sluice.simulation;

import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.shard.compress.CompressedEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** Faults of one log that hit a leader's own steps, and do not end its term. */
final class LeaderFaults {
    private static final long DELAY_MS = 500;

    private final World world;
    private long failsUntilMs;
    private long delaysUntilMs;

    LeaderFaults(World world) {
        this.world = world;
    }

    void failOwnProposals(long durationMs) {
        failsUntilMs = world.nowMs() + durationMs;
    }

    void delayNewLeaders(long durationMs) {
        delaysUntilMs = world.nowMs() + durationMs;
    }

    void heal() {
        failsUntilMs = 0;
        delaysUntilMs = 0;
    }

    /** Returns the time from which the log of a leader that starts now says that it leads. */
    long leadsFromMs() {
        return world.nowMs() < delaysUntilMs ? world.nowMs() + DELAY_MS : 0;
    }

    static ByteBuffer plain(ByteBuffer entry) {
        try {
            return CompressedEntry.decompress(entry.duplicate());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean fails(ByteBuffer entry) {
        if (world.nowMs() >= failsUntilMs) {
            return false;
        }
        for (CommandReader command = new CommandReader(plain(entry)); command.next(); ) {
            if (command.origin() == Origin.INTERNAL.pack()) {
                return true;
            }
        }
        return false;
    }
}
