package io.sluice.queuegroups.shard.leader;

import io.sluice.config.HeapUse;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.shard.append.FairQueue;
import io.sluice.queuegroups.shard.append.Pending;
import io.sluice.queuegroups.shard.memory.MemoryRoom;
import io.sluice.queuegroups.shard.stats.NodeStats;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Admits or refuses each command that arrives at a shard's leader. The command is queued for the log, or is replaced by
 * a logged refusal that uses up its sequence numbers, or fails at once.
 *
 * <p>Only a PUBLISH is refused for lack of memory or disk space. Commands that free both (settlements, unsubscribes,
 * deletions) are admitted up to a second limit. Above that limit they get a failure response, and are never dropped
 * silently.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
public final class Intake {
    private final FairQueue queue;
    private final Bounds bounds;
    private final NodeStats stats;
    private final HeapGuard heap;
    private String diskShort = "";
    private Room room = (tenantId, pendingBytes) -> true;
    private Predicate<ShardCommand> frees = publish -> false;
    private BiFunction<ShardCommand, Integer, ShardCommand> complete = (command, version) -> command;

    /** Whether a memory shard has memory for another publish of a tenant, after those that wait. */
    public interface Room {
        boolean admits(long tenantId, long pendingBytes);
    }

    /**
     * @param maxPendingBytes cost of a tenant's waiting commands beyond which its PUBLISH commands are refused; other
     *     commands beyond twice as much
     * @param maxCommandBytes largest command that fits into an entry
     * @param reserveBytes free disk below which PUBLISH commands are refused
     */
    public record Bounds(long maxPendingBytes, int maxCommandBytes, long reserveBytes) {}

    /** Told of a command that fails at once. */
    interface Failed {
        void failed(ShardCommand command, ErrorCode code, String message);
    }

    public Intake(FairQueue queue, Bounds bounds, NodeStats stats) {
        this.queue = queue;
        this.bounds = bounds;
        this.stats = stats;
        this.heap = new HeapGuard(stats.heap());
    }

    HeapGuard heap() {
        return heap;
    }

    ProducerEvictions newEvictions() {
        return new ProducerEvictions(stats.heap(), stats.evictable());
    }

    /** Records this node's free disk space, and whether too few of the other replicas have space. */
    void disks(long freeBytes, boolean tooFewHaveRoom) {
        if (freeBytes < bounds.reserveBytes()) {
            diskShort = "disk reserve: the node is short of disk space; retry later";
        } else {
            diskShort = tooFewHaveRoom ? "disk reserve: too few nodes have disk space left; retry later" : "";
        }
    }

    /** Publishes that only free memory are admitted also when their tenant has too much of it. */
    public Intake exempting(Predicate<ShardCommand> freeing) {
        frees = freeing;
        return this;
    }

    /** Commands are logged as this returns them, given the version in force. */
    public Intake completing(BiFunction<ShardCommand, Integer, ShardCommand> completion) {
        complete = completion;
        return this;
    }

    void limit(Room memory) {
        room = memory;
        heap.chargeBodies();
    }

    boolean isShortOfDisk() {
        return !diskShort.isEmpty();
    }

    /** Returns why the shard has no heap, memory or disk for a new message that is no PUBLISH, or null. */
    @Nullable
    String lackOfRoom(long tenantId, long bytes) {
        if (!diskShort.isEmpty()) {
            return diskShort;
        }
        return room.admits(tenantId, queue.pendingBytes(tenantId) + bytes)
                ? heap.refusal(tenantId, bytes)
                : MemoryRoom.FULL;
    }

    /** @param version format version in force in the shard */
    void take(ShardCommand sent, int version, Failed failed) {
        ShardCommand command = complete.apply(sent, version);
        if (!command.isSupportedIn(version)) {
            failed.failed(command, ErrorCode.UNAVAILABLE, ShardCommand.TOO_NEW);
        } else if (command.type() == CommandType.PUBLISH) {
            takePublish(command, version, failed);
        } else if (command.sizeBytes() > bounds.maxCommandBytes()) {
            failed.failed(
                    command, ErrorCode.TOO_LARGE, "at most " + bounds.maxCommandBytes() + " bytes in one command");
        } else if (heap.mustWait(command, version)) {
            failed.failed(command, ErrorCode.UNAVAILABLE, HeapUse.SUBSCRIPTIONS.refusal());
        } else {
            takeOther(heap.limit(command, version), failed);
        }
    }

    private void takePublish(ShardCommand publish, int version, Failed failed) {
        String heapShort = heap.refusal(publish);
        String markShort = heap.markRefusal(publish);
        if (publish.sizeBytes() > bounds.maxCommandBytes()) {
            refuse(
                    publish,
                    version,
                    ErrorCode.TOO_LARGE,
                    "at most " + bounds.maxCommandBytes() + " bytes in one publish",
                    failed);
        } else if (!diskShort.isEmpty()) {
            refuse(publish, version, ErrorCode.THROTTLED, diskShort, failed);
        } else if (heapShort != null && !frees.test(publish)) {
            refuse(publish, version, ErrorCode.THROTTLED, heapShort, failed);
        } else if (markShort != null) {
            refuse(publish, version, ErrorCode.THROTTLED, markShort, failed);
        } else if (!room.admits(publish.tenantId(), queue.pendingBytes(publish.tenantId())) && !frees.test(publish)) {
            refuse(publish, version, ErrorCode.THROTTLED, MemoryRoom.FULL, failed);
        } else if (exceeds(publish, bounds.maxPendingBytes())) {
            refuse(
                    publish,
                    version,
                    ErrorCode.THROTTLED,
                    "too many commands already wait for the shard's log; retry later",
                    failed);
        } else {
            stats.tenant(publish.tenantId()).published(PublishCommand.countOf(publish));
            admit(heap.limit(publish, version));
        }
    }

    private void refuse(ShardCommand publish, int version, ErrorCode code, String message, Failed failed) {
        takeOther(
                heap.limit(ShardRefusals.skip(publish, code, message), version),
                (skip, why, text) -> failed.failed(publish, why, text));
    }

    private void takeOther(ShardCommand command, Failed failed) {
        if (exceeds(command, 2 * bounds.maxPendingBytes())) {
            failed.failed(
                    command, ErrorCode.UNAVAILABLE, "too many commands already wait for the shard's log; retry later");
            return;
        }
        admit(command);
    }

    private void admit(ShardCommand command) {
        Pending pending = new Pending(command, null);
        heap.admitted(pending);
        queue.add(pending);
    }

    /**
     * Whether the command would wait behind too much. A tenant may have the limit waiting, but no more than is left of
     * twice the limit, so that many tenants together are bounded too. A tenant with nothing waiting may always send.
     */
    private boolean exceeds(ShardCommand command, long limitBytes) {
        long waiting = queue.pendingBytes(command.tenantId());
        return waiting > 0
                && waiting + command.costBytes() > Math.min(limitBytes, 2 * limitBytes - queue.pendingBytes());
    }
}
