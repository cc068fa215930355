package io.sluice.queuegroups.shard.leader;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.MessageFormat;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.PayloadReader;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.ReceiveCommand;
import io.sluice.queuegroups.shard.append.Pending;
import io.sluice.queuegroups.shard.stats.ShardStats;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks a client's command against the heap account before the command is logged.
 *
 * <p>The state's heap is counted only some time after it has changed, and a burst could pass during that time. So each
 * command is charged an <em>advance</em>, until a count includes what the command has created.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
final class HeapGuard {
    /**
     * If a tenant has more capacity than this, its publishes and receives are charged no advance, and no early count is
     * needed.
     */
    private static final long AMPLE_BYTES = 16 << 20;

    /** How far one command may take a tenant over its heap limit. */
    private static final int MAX_OVERSHOOT_BYTES = 256 << 10;

    private static final int DELAYED_MESSAGE_BYTES = 400;
    private static final int SCHEDULE_BYTES = 1_000;
    /** As a key of a state queue, or as an id that finds repeats. */
    private static final int KEYED_MESSAGE_BYTES = 100;

    private final HeapAccount account;
    private final IdentityHashMap<Pending, Advance> underWay = new IdentityHashMap<>();
    private List<Advance> uncounted = new ArrayList<>();
    private boolean countIsDue;
    private boolean chargesBodies;

    private record Advance(long tenantId, HeapUse use, long bytes) {}

    HeapGuard(HeapAccount account) {
        this.account = account;
    }

    UnackedGrants grants() {
        return new UnackedGrants(account);
    }

    GrowthGuard growthGuard(ShardStats stats) {
        return new GrowthGuard(account, stats);
    }

    AbsentSessionLimits absentSessionLimits() {
        return new AbsentSessionLimits(account);
    }

    /** The shard is a memory shard. */
    void chargeBodies() {
        chargesBodies = true;
    }

    /** Why the publish must be refused, or null. */
    @Nullable
    String refusal(ShardCommand publish) {
        long tenantId = publish.tenantId();
        // The advance is the worst case. Checking all of it would refuse the ordinary batches of a small tenant for
        // good.
        long likelyBytes = advanceBytes(publish, publishUse()) / 4;
        String refusal = account.refusal(tenantId, publishUse(), likelyBytes);
        if (refusal == null && chargesBodies) {
            refusal = account.refusal(tenantId, HeapUse.BACKLOG, 0);
        }
        return refusal != null ? refusal : account.refusal(tenantId, HeapUse.UNACKED, 0);
    }

    /** Why the tenant cannot store one more message that a node brings for it, or null. */
    @Nullable
    String refusal(long tenantId, long bytes) {
        String refusal = chargesBodies ? account.refusal(tenantId, HeapUse.MEMORY_GROUPS, bytes) : null;
        return refusal != null ? refusal : account.refusal(tenantId, HeapUse.BACKLOG, 0);
    }

    /** Why the publish must be refused even if it has no messages, or null. */
    @Nullable
    String markRefusal(ShardCommand publish) {
        HeapDemand mark = HeapDemand.ofMark(publish);
        return mark == null || fitsOverdraft(publish.tenantId(), HeapUse.SUBSCRIPTIONS, mark)
                ? null
                : account.refusal(publish.tenantId(), HeapUse.SUBSCRIPTIONS, mark.bytes());
    }

    /**
     * The command, flagged if it must not make anything new. It is not refused as a whole: consumers declare again
     * what exists, and only they can free the memory.
     */
    ShardCommand limit(ShardCommand command, int version) {
        CommandType type = command.type();
        HeapUse use = HeapDemand.useOf(type);
        if (use == null) {
            return command;
        }
        HeapDemand demand = HeapDemand.of(command);
        boolean hasRoom = hasRoom(command, use, demand);
        ShardCommand limited = hasRoom || version < type.overLimitSince() ? command : command.overLimit();
        if (!type.mayOverdraw() || !FormatFeature.HEAP_OVERDRAFT.isIn(version)) {
            return limited;
        }
        HeapUse second = demand.alsoGrows();
        boolean fits = (hasRoom || fitsOverdraft(command.tenantId(), use, demand))
                && (second == null || account.allowsWithOverdraft(command.tenantId(), second, 0, demand.purpose()));
        return fits ? limited : limited.withoutOverdraft();
    }

    /** Whether a step of a transaction must be sent again, since older replicas would let it exceed the overdraft. */
    boolean mustWait(ShardCommand command, int version) {
        if (command.type() != CommandType.TRANSACT || FormatFeature.HEAP_OVERDRAFT.isIn(version)) {
            return false;
        }
        HeapDemand demand = HeapDemand.of(command);
        return demand.bytes() > 0
                && !hasRoom(command, HeapUse.SUBSCRIPTIONS, demand)
                && !fitsOverdraft(command.tenantId(), HeapUse.SUBSCRIPTIONS, demand);
    }

    private boolean fitsOverdraft(long tenantId, HeapUse use, HeapDemand demand) {
        return account.allowsWithOverdraft(tenantId, use, demand.bytes(), demand.purpose());
    }

    private boolean hasRoom(ShardCommand command, HeapUse use, HeapDemand demand) {
        long neededBytes = Math.max(0, demand.bytes() - MAX_OVERSHOOT_BYTES);
        // These come all the time and rarely make anything, so they leave no event.
        boolean routine = switch (command.type()) {
            case PUBLISH, SKIP_SEQUENCES, CHANGE_PRESENCE, TRANSACT -> true;
            case RECEIVE -> (command.flags() & ReceiveCommand.OPTIONS) == 0;
            default -> false;
        };
        return routine
                ? account.allows(command.tenantId(), use, neededBytes)
                : account.refusal(command.tenantId(), use, neededBytes) == null;
    }

    private HeapUse publishUse() {
        return chargesBodies ? HeapUse.MEMORY_GROUPS : HeapUse.BACKLOG;
    }

    private boolean isAmple(long tenantId, HeapUse use) {
        return account.roomBytes(tenantId, use) > AMPLE_BYTES;
    }

    private long advanceBytes(ShardCommand command, HeapUse use) {
        CommandType type = command.type();
        if (type == CommandType.PUBLISH) {
            return isAmple(command.tenantId(), use) ? 0 : publishBytes(command);
        }
        boolean mayGrow = (command.flags() & ShardCommand.OVER_LIMIT) == 0
                || type.mayOverdraw() && (command.flags() & ShardCommand.NO_OVERDRAFT) == 0;
        return !mayGrow || type == CommandType.RECEIVE && isAmple(command.tenantId(), use)
                ? 0
                : HeapDemand.of(command).bytes();
    }

    private long publishBytes(ShardCommand publish) {
        long bytes = chargesBodies ? publish.sizeBytes() : 0;
        for (PublishCommand.Section section :
                PublishCommand.read(new PayloadReader(publish)).sections()) {
            if ((section.flags() & MessageFormat.HAS_SCHEDULE) != 0) {
                bytes += (long) SCHEDULE_BYTES * section.count();
            } else if ((section.flags() & (MessageFormat.HAS_DELAY | MessageFormat.HAS_DEFERRAL)) != 0) {
                bytes += (long) DELAYED_MESSAGE_BYTES * section.count();
            } else if ((section.flags() & (MessageFormat.HAS_KEY | MessageFormat.HAS_HEADERS)) != 0) {
                bytes += (long) KEYED_MESSAGE_BYTES * section.count();
            }
        }
        return bytes;
    }

    /** The command waits for the log. */
    void admitted(Pending pending) {
        ShardCommand command = pending.command();
        HeapUse use = command.type() == CommandType.PUBLISH ? publishUse() : HeapDemand.useOf(command.type());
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
