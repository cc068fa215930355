package io.sluice.log.raft;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.sluice.log.api.LogUnavailableException;
import io.sluice.log.api.ReplicatedLog;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;

/** Appends entries one after another through elections, and knows which of them the log may hold more than once. */
final class Appends {
    private final Callable<ReplicatedLog> leader;

    /** The text of each attempt that failed but may still be applied. */
    private final List<String> inDoubt = new ArrayList<>();

    Appends(Callable<ReplicatedLog> leader) {
        this.leader = leader;
    }

    /** Pads the text with spaces to the given size, and returns the index of the confirmed entry. */
    long untilConfirmed(String text, int bytes) throws Exception {
        byte[] entry = (text + " ".repeat(Math.max(0, bytes - text.length()))).getBytes(StandardCharsets.UTF_8);
        return Elections.outlast(() -> {
            try {
                return leader.call()
                        .append(ByteBuffer.wrap(entry))
                        .toCompletableFuture()
                        .get(60, SECONDS);
            } catch (ExecutionException e) {
                if (e.getCause() instanceof LogUnavailableException) {
                    inDoubt.add(text);
                }
                throw e;
            }
        });
    }

    /** The machine's entries, without at most one duplicate for each attempt in doubt. Other duplicates stay. */
    List<String> appliedBy(ListMachine machine) {
        List<String> allowed = new ArrayList<>(inDoubt);
        List<String> entries = new ArrayList<>();
        String previous = null;
        for (String text : List.copyOf(machine.applied)) {
            if (!text.equals(previous) || !allowed.remove(text)) {
                entries.add(text);
            }
            previous = text;
        }
        return entries;
    }
}
