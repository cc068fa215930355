package io.sluice.queuegroups.shard.forward;

import io.sluice.protocol.MessageHistory;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.machine.ShardMachine;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * Lets the dead letters of a tenant at twice its storage quota move on as fast as their copies are consumed.
 *
 * <p>A small batch passes while the tenant stores little more in this shard than the least that it has stored so far.
 * The copies may become dead letters themselves, and then must move before any room is free again. So each stage, which
 * is the number of deaths in a letter's history, has a mark of its own. A pass resets the marks of the later stages.
 *
 * <p>Growth that does not pass here is left out: due delayed messages, letters for one queue, undeletions. Else it would
 * use up the margin, and become letters that no consumer can remove.
 *
 * <p><em>Invariants:</em> the mark of the first stage never rises, so what passes here adds at most one margin and the
 * batches under way for each stage. <em>Confined to:</em> the shard's context.
 */
public final class DeadLetterAllowance {
    private static final int STAGES = 4;
    private static final int BATCH_BYTES = 16 << 10;

    /** A copy is larger than its original, by its history. The margin is this part of the mark, and one batch. */
    private static final int MARGIN_DIVISOR = 16;

    private final Map<Long, long[]> marks = new HashMap<>();

    /** What a tenant stores in this shard. @param unpacedBytes see {@code Ledger.unpacedBytes} */
    public record Stored(long bytes, long unpacedBytes) {
        public static Stored of(ShardMachine machine, long tenantId) {
            return new Stored(machine.usage(tenantId).storageBytes(), machine.unpacedBytes(tenantId));
        }
    }

    /** Whether the command is small enough to pass a quota. After a refusal, the forwarder begins with one letter. */
    public static boolean isSmall(ShardCommand forward) {
        return ForwardCommand.read(new PayloadReader(forward)).count() == 1 || forward.sizeBytes() <= BATCH_BYTES;
    }

    /** The stage of the first letter, from 1 on. */
    public static int stageOf(ShardCommand forward) {
        // A command from another node has its whole payload in the head.
        ByteBuffer inHead = ForwardCommand.read(new PayloadReader(forward)).messages();
        ByteBuffer messages = inHead.hasRemaining() ? inHead : forward.tail();
        MessageHistory history = MessageHistory.of(messages, messages.position());
        return history == null ? 1 : Math.max(1, history.deaths().size());
    }

    /** Whether a small batch may pass now. */
    public boolean admits(long tenantId, int stage, Stored stored) {
        long pacedBytes = stored.bytes - stored.unpacedBytes;
        long[] own = marks.computeIfAbsent(tenantId, any -> unset());
        int at = Math.min(stage, STAGES) - 1;
        for (int i = 0; i <= at; i++) {
            own[i] = Math.min(own[i], pacedBytes);
        }
        long markBytes = own[at] + stored.unpacedBytes;
        if (stored.bytes - markBytes > markBytes / MARGIN_DIVISOR + BATCH_BYTES) {
            return false;
        }
        Arrays.fill(own, at + 1, STAGES, Long.MAX_VALUE);
        return true;
    }

    private static long[] unset() {
        long[] all = new long[STAGES];
        Arrays.fill(all, Long.MAX_VALUE);
        return all;
    }

    /** Forgets the marks of all other tenants. */
    public void retain(LongPredicate tenantIds) {
        marks.keySet().removeIf(id -> !tenantIds.test(id));
    }
}
