package io.sluice.queuegroups.shard.leader;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.protocol.MessageFormat;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.ReceiveCommand;
import io.sluice.queuegroups.shard.append.Pending;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Asks the heap account before a client's command is logged.
 *
 * <p>The state is counted only some time after it has changed, and a burst could pass in that time. So a command is
 * charged an advance, until a count has seen what it made.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
final class HeapGuard {
    /** With more room than this, publishes and receives are not looked into, and counts need not be early. */
    private static final long AMPLE_BYTES = 16 << 20;

    private static final int THING_BYTES = 2_000;
    private static final int SMALL_THING_BYTES = 200;
    /** Parsed and indexed, a selector or a pattern takes many times its text. */
    private static final int BYTES_FOR_TEXT_BYTE = 8;

    private static final int DELAYED_MESSAGE_BYTES = 400;
    /** As a key of a state queue, or as an id that finds repeats. */
    private static final int KEYED_MESSAGE_BYTES = 100;

    private final HeapAccount account;
    private final IdentityHashMap<Pending, Advance> underWay = new IdentityHashMap<>();
    private List<Advance> uncounted = new ArrayList<>();
    private boolean countIsDue;
    private boolean holdsBodies;

    private record Advance(long tenantId, HeapUse use, long bytes) {}

    HeapGuard(HeapAccount account) {
        this.account = account;
    }

    UnackedGrants grants() {
        return new UnackedGrants(account);
    }

    /** The shard is a memory shard. */
    void holdBodies() {
        holdsBodies = true;
    }

    /** Why the publish must be refused, or null. */
    @Nullable
    String refusal(ShardCommand publish) {
        long tenantId = publish.tenantId();
        // The advance is an upper bound. In full, it would refuse the ordinary batches of a small tenant for good.
        long likelyBytes = advanceBytes(publish, publishUse()) / 4;
        String refusal = account.refusal(tenantId, publishUse(), likelyBytes);
        if (refusal == null && holdsBodies) {
            refusal = account.refusal(tenantId, HeapUse.BACKLOG, 0);
        }
        return refusal != null ? refusal : account.refusal(tenantId, HeapUse.UNACKED, 0);
    }

    /**
     * Another command, flagged if it must not make anything new. It is not refused as a whole: consumers declare again
     * what exists, and only they can free the memory.
     */
    ShardCommand limit(ShardCommand command, int version) {
        HeapUse use = useOf(command.type());
        if (use == null || version < command.type().overLimitSince()) {
            return command;
        }
        // These come all the time and rarely make anything, so they leave no event.
        boolean routine = command.type() == CommandType.CHANGE_PRESENCE
                || command.type() == CommandType.TRANSACT
                || (command.type() == CommandType.RECEIVE && (command.flags() & ReceiveCommand.OPTIONS) == 0);
        boolean allowed = routine
                ? account.allows(command.tenantId(), use, 0)
                : account.refusal(command.tenantId(), use, 0) == null;
        return allowed ? command : command.overLimit();
    }

    private HeapUse publishUse() {
        return holdsBodies ? HeapUse.MEMORY_GROUPS : HeapUse.BACKLOG;
    }

    private @Nullable HeapUse useOf(CommandType type) {
        return switch (type) {
            case PUBLISH -> publishUse();
            case DECLARE, CHANGE_ROUTING -> HeapUse.QUEUES;
            case SUBSCRIBE, RECEIVE, CLAIM, CHANGE_PRESENCE, TRANSACT -> HeapUse.SUBSCRIPTIONS;
            case OPEN_PRODUCER -> HeapUse.PRODUCERS;
            default -> null;
        };
    }

    private boolean isAmple(long tenantId, HeapUse use) {
        return account.roomBytes(tenantId, use) > AMPLE_BYTES;
    }

    private long advanceBytes(ShardCommand command, HeapUse use) {
        return switch (command.type()) {
            case PUBLISH -> isAmple(command.tenantId(), use) ? 0 : publishBytes(command);
            case RECEIVE -> isAmple(command.tenantId(), use) ? 0 : receiveBytes(command);
            case CHANGE_PRESENCE, TRANSACT ->
                SMALL_THING_BYTES + (long) BYTES_FOR_TEXT_BYTE * command.head().remaining();
            case OPEN_PRODUCER, CLAIM ->
                SMALL_THING_BYTES + (long) command.head().remaining();
            default -> THING_BYTES + (long) BYTES_FOR_TEXT_BYTE * command.head().remaining();
        };
    }

    private long publishBytes(ShardCommand publish) {
        long bytes = holdsBodies ? publish.sizeBytes() : 0;
        for (PublishCommand.Section section :
                PublishCommand.read(new PayloadReader(publish)).sections()) {
            if ((section.flags() & MessageFormat.HAS_DELAY) != 0) {
                bytes += (long) DELAYED_MESSAGE_BYTES * section.count();
            } else if ((section.flags() & (MessageFormat.HAS_KEY | MessageFormat.HAS_HEADERS)) != 0) {
                bytes += (long) KEYED_MESSAGE_BYTES * section.count();
            }
        }
        return bytes;
    }

    private static long receiveBytes(ShardCommand receive) {
        return THING_BYTES
                * ReceiveCommand.read(new PayloadReader(receive)).requests().stream()
                        .filter(request -> !request.subscription().isEmpty())
                        .count();
    }

    /** The command waits for the log. */
    void admitted(Pending pending) {
        ShardCommand command = pending.command();
        HeapUse use = (command.flags() & ShardCommand.OVER_LIMIT) == 0 ? useOf(command.type()) : null;
        long bytes = use == null ? 0 : advanceBytes(command, use);
        if (use != null && bytes > 0) {
            account.charge(command.tenantId(), use, bytes);
            underWay.put(pending, new Advance(command.tenantId(), use, bytes));
        }
    }

    /** It was applied, or has failed. */
    void completed(Pending pending) {
        Advance advance = underWay.isEmpty() ? null : underWay.remove(pending);
        if (advance != null) {
            uncounted.add(advance);
            countIsDue |= !isAmple(advance.tenantId, advance.use);
        }
    }

    boolean hasUncounted() {
        return !uncounted.isEmpty();
    }

    /** Whether a tenant might be refused for its advances alone. */
    boolean isCountDue() {
        return countIsDue;
    }

    /** Call it before the state is counted, and run the result afterwards. */
    Runnable beginCount() {
        List<Advance> counted = uncounted;
        uncounted = new ArrayList<>();
        countIsDue = false;
        return () -> counted.forEach(each -> account.charge(each.tenantId, each.use, -each.bytes));
    }

    /** Gives all advances back. */
    void close() {
        uncounted.addAll(underWay.values());
        underWay.clear();
        beginCount().run();
    }
}
