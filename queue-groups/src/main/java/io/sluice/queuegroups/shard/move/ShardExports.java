package io.sluice.queuegroups.shard.move;

import io.sluice.config.HeapReservation;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.ExportAsk;
import io.sluice.queuegroups.api.ExportPart;
import io.sluice.queuegroups.api.TenantLookup;
import io.sluice.queuegroups.machine.ShardMachine;
import io.sluice.queuegroups.machine.move.GroupCapture;
import io.sluice.queuegroups.shard.append.CopyPace;
import io.sluice.queuegroups.shard.replica.ShardStateMachine;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The exports that a shard's leader serves. They log nothing, and end with its term.
 *
 * <p><em>Confined to:</em> the shard's context.
 */
public final class ShardExports {
    private static final int MAX_OPEN = 8;
    private static final long LONGEST_PAUSE_MS = 10_000;
    private static final long LONGEST_IDLE_MS = 120_000;

    /** The images of all groups, and of one group its joined image and its decoded state. */
    private static final int STATE_COPIES = 3;

    /** As it is read, and joined. */
    private static final int PIECE_COPIES = 2;

    private final GroupMover.Here here;
    private final Context context;
    private final ShardStateMachine machine;
    private final CopyPace pace;
    private final TenantLookup tenants;
    private final LongUnaryOperator stateBytes;
    private final Map<Long, OpenExport> exports = new ConcurrentHashMap<>();

    private static final class OpenExport {
        final long term;
        final HeapReservation reserved;
        long timer = -1;

        @Nullable
        Future<CapturedGroups> captured;

        OpenExport(long term, HeapReservation reserved) {
            this.reserved = reserved;
            this.term = term;
        }
    }

    /**
     * @param stateBytes the heap that a tenant's state takes in this shard
     * @param bytesPerSecond of all exports together
     */
    public ShardExports(
            GroupMover.Here here,
            ShardStateMachine machine,
            TenantLookup tenants,
            LongUnaryOperator stateBytes,
            long bytesPerSecond) {
        this.stateBytes = stateBytes;
        this.here = here;
        this.tenants = tenants;
        this.context = here.context();
        this.machine = machine;
        this.pace = new CopyPace(bytesPerSecond, here.steadyMs());
    }

    /** Fails with the code CONFLICT if the export has to begin again. */
    public Future<ExportPart> answer(ExportAsk ask) {
        long id = ask.exportId();
        if (ask.step() == ExportAsk.Step.PAUSE && !exports.containsKey(id)) {
            if (exports.size() >= MAX_OPEN) {
                return Future.failedFuture(refusal("it serves " + MAX_OPEN + " exports already"));
            }
            var reserved = new HeapReservation(tenants.heap(), ask.tenantId(), HeapReservation.Kind.EXPORT, id);
            long copyBytes = STATE_COPIES * stateBytes.applyAsLong(ask.tenantId());
            if (!reserved.cover(copyBytes + (long) PIECE_COPIES * here.pieceBytes())) {
                return Future.failedFuture(refusal(ExportAsk.NO_MEMORY));
            }
            OpenExport added = new OpenExport(machine.term(), reserved);
            exports.put(id, added);
            machine.exportPins().pause(id, ask.tenantId());
            closeAfter(id, added, LONGEST_PAUSE_MS);
        }
        OpenExport export = exports.get(id);
        if (export == null || export.term != machine.term()) {
            close(id);
            return Future.failedFuture(refusal("its leader changed, or the export timed out"));
        }
        return step(ask, export).recover(failure -> Future.failedFuture(refusal(String.valueOf(failure.getMessage()))));
    }

    private Future<ExportPart> step(ExportAsk ask, OpenExport export) {
        Future<ExportPart> done = Future.succeededFuture(ExportPart.of(List.of()));
        return switch (ask.step()) {
            case PAUSE -> done;
            case CAPTURE -> captured(ask, export).map(CapturedGroups::summary);
            case RESUME -> {
                machine.exportPins().resume(ask.exportId());
                closeAfter(ask.exportId(), export, LONGEST_IDLE_MS);
                yield done;
            }
            case MESSAGES, IMAGE ->
                Objects.requireNonNull(export.captured)
                        .compose(groups -> context.executeBlocking(() -> groups.read(ask), false))
                        .compose(reading -> Future.fromCompletionStage(reading.toCompletionStage(), context))
                        .map(part -> new ExportPart(
                                List.of(),
                                part.ranges(),
                                part.bytes(),
                                pace.count(part.bytes().remaining())));
            case CLOSE -> {
                close(ask.exportId());
                yield done;
            }
        };
    }

    private Future<CapturedGroups> captured(ExportAsk ask, OpenExport export) {
        if (export.captured == null) {
            export.captured = context.executeBlocking(() -> capture(ask), false);
        }
        return export.captured;
    }

    private CapturedGroups capture(ExportAsk ask) {
        List<Long> groupIds = ask.groups().stream().map(ExportAsk.GroupRef::id).toList();
        List<GroupCapture> captures = machine.read(now -> {
            requireExportable(now, ask.tenantId(), groupIds);
            machine.exportPins().pin(ask.exportId(), now.ledgers().copyOfPins()::liveBytes);
            return groupIds.stream().map(now.moves()::capture).toList();
        });
        captures.forEach(capture -> machine.inSteps(capture::step));
        MovingBodies bodies = new MovingBodies(here.reader().get(), ask.tenantId());
        return new CapturedGroups(captures, bodies, machine::loggedMessage, here.pieceBytes());
    }

    private void requireExportable(ShardMachine now, long tenantId, List<Long> groupIds) {
        for (long groupId : groupIds) {
            if (now.groups().tenantOf(groupId) != tenantId) {
                throw refusal("a group was moved or deleted");
            }
            if (now.groups().quarantinedIndex(groupId) != 0) {
                throw refusal("group " + now.queues().queueAddress(groupId, 0) + " is quarantined");
            }
        }
        // Results for a deleted target would wait for its whole grace period, and the export leaves that target out.
        if (now.outboxes().toForward().stream()
                .filter(id -> !tenants.isSoftDeleted(id.toGroupId(), id.toQueueId()))
                .anyMatch(id -> id.tenantId() == tenantId && !groupIds.contains(id.groupId()))) {
            throw refusal("a deleted group still forwards messages");
        }
    }

    private void closeAfter(long id, OpenExport export, long delayMs) {
        context.owner().cancelTimer(export.timer);
        export.timer = context.owner().setTimer(delayMs, fired -> close(id));
    }

    private void close(long id) {
        OpenExport export = exports.remove(id);
        if (export != null) {
            context.owner().cancelTimer(export.timer);
            machine.exportPins().resume(id);
            Future<?> captured = export.captured == null ? Future.succeededFuture() : export.captured;
            captured.onComplete(ended -> {
                machine.exportPins().release(id);
                export.reserved.close();
            });
        }
    }

    /** Their CLOSE goes to the new leader, so nothing else would give their memory back soon. */
    public void closeOfEarlierTerms() {
        exports.forEach((id, export) -> {
            if (export.term != machine.term()) {
                close(id);
            }
        });
    }

    /** For a shard that has stopped. Safe for any thread. */
    public void releaseMemory() {
        exports.values().forEach(export -> export.reserved.close());
    }

    private static ReplyException refusal(String reason) {
        return new ReplyException(ReplyFailure.RECIPIENT_FAILURE, ErrorCode.CONFLICT.wire(), reason);
    }
}
