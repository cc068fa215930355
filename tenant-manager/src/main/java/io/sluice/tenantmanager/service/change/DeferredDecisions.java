package io.sluice.tenantmanager.service.change;

import io.sluice.protocol.Decision;
import io.sluice.protocol.DeferralOutcome;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.DecideCommand;
import io.sluice.queuegroups.api.command.PutScheduleCommand;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.control.command.ControlCommand.Note;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.change.ChangeOrder.DirectResult;
import io.sluice.tenantmanager.service.inspect.PartitionCalls;
import io.sluice.tenantmanager.service.inspect.TransactionReader;
import io.sluice.tenantmanager.spi.DataShards;
import java.nio.ByteBuffer;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link ChangeOrder}s that decide on a <em>deferred</em> message: they cancel one that is scheduled for
 * later, or commit or roll back one that a producer has prepared, as in a RocketMQ transaction. An order succeeds only
 * if the message ends up with the requested outcome, which may come from an earlier decision. Safe for any thread.
 */
public record DeferredDecisions(DataShards shards) {
    /** @param home partition 0 of the queue */
    public ChangeOrder decide(TenantRecord tenant, QueuePart home, Decision decision, String id) {
        GroupRecord group = home.group();
        String address = group.name() + "/" + home.queue().name();
        String quoted = TransactionReader.quote(id);
        String action = switch (decision) {
            case CANCEL -> "cancel scheduled message";
            case COMMIT -> "commit prepared message";
            case ROLL_BACK -> "roll back prepared message";
            case MAKE_DUE -> "make scheduled message due";
            case PAUSE -> "pause schedule";
            case RESUME -> "resume schedule";
        };
        DecideCommand command = new DecideCommand(
                home.queue().id(), decision, id, ThreadLocalRandom.current().nextLong());
        return new ChangeOrder.Direct(
                new Note(action, tenant.name() + ":" + address, "id " + quoted),
                key -> denied(key, group.name(), home.queue().name()),
                null,
                null,
                ShardChanges.refusingIfUnavailable(
                        group,
                        () -> PartitionCalls.withTimeout(
                                        group, shards.decide(group.shard(), tenant.id(), group.id(), command))
                                .map(outcome -> result(decision, outcome, quoted + " of " + address))));
    }

    /**
     * Returns the order that stores or replaces a repeating schedule.
     *
     * @param message in wire form, with its sections
     */
    public ChangeOrder putSchedule(TenantRecord tenant, QueuePart home, String id, ByteBuffer message) {
        GroupRecord group = home.group();
        ShardCommand command = new PutScheduleCommand(home.queue().id(), message).forGroup(tenant.id(), group.id());
        return new ChangeOrder.Direct(
                new Note(
                        "put schedule",
                        tenant.name() + ":" + group.name() + "/" + home.queue().name(),
                        "id " + TransactionReader.quote(id)),
                key -> denied(key, group.name(), home.queue().name()),
                null,
                null,
                ShardChanges.refusingIfUnavailable(
                        group,
                        () -> PartitionCalls.withTimeout(group, shards.tell(group.shard(), command))
                                .map(refusal ->
                                        refusal.map(DeferredDecisions::refused).orElse(DirectResult.CHANGED))));
    }

    private static DirectResult refused(ShardEvent.Failed failed) {
        return DirectResult.of(
                switch (failed.code()) {
                    case NOT_FOUND -> Refused.notFound(failed.explanation());
                    case QUOTA_EXCEEDED -> Refused.quota("", failed.explanation());
                    default -> Refused.conflict("", failed.explanation());
                });
    }

    /** Returns why the API key may not decide, or null. The permission to publish is enough, as it is for a client. */
    private static @Nullable String denied(Principal key, String group, String queue) {
        return key.permissions().mayPublish(group, queue) || key.permissions().mayManage(group, queue)
                ? null
                : "API key '" + key.keyName() + "' needs the permission publish:" + group + "/" + queue + " or manage:"
                        + group + "/" + queue + " for this";
    }

    private static DirectResult result(Decision decision, DeferralOutcome outcome, String name) {
        if (outcome == decision.outcome()) {
            return DirectResult.CHANGED;
        } else if (decision == Decision.PAUSE || decision == Decision.RESUME) {
            return DirectResult.of(Refused.notFound("there is no repeating schedule " + name + ": check the id"));
        }
        String message = (decision.isForPrepared() ? "prepared" : "scheduled") + " message " + name;
        return switch (outcome) {
            case UNKNOWN ->
                DirectResult.of(Refused.notFound("no " + message + " waits, and no outcome is remembered for it:"
                        + " check the id; the message may also have been delivered or dropped earlier"));
            case CANCELLED -> conflict(message + " was already cancelled: publish it again if it is needed");
            case TOO_LATE -> conflict(message + " was already due, and is in its queue or on its way there");
            case COMMITTED -> conflict(message + " was already committed, and is in its queue or on its way there");
            case ROLLED_BACK -> conflict(message + " was already rolled back: publish it again if it is needed");
        };
    }

    private static DirectResult conflict(String text) {
        return DirectResult.of(Refused.conflict("", text));
    }
}
