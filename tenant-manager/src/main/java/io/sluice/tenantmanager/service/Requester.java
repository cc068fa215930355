package io.sluice.tenantmanager.service;

import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueOption;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.RoutingAccess;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlCommand.PutQueue;
import io.sluice.tenantmanager.control.command.ControlResult.Reason;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.KeepingCommand;
import io.sluice.tenantmanager.control.state.AuditRecord;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import org.jspecify.annotations.Nullable;

/**
 * Who asks for a change.
 *
 * @param key null for the operator, who may do everything
 * @param from remote address
 * @param force whether a change of form may drop messages
 * @param operator the name of an operator in the audit log
 */
public record Requester(@Nullable Principal key, String from, boolean force, String operator) {
    /** The holder of the admin token. */
    public static final String ADMIN = "admin";

    public Requester(@Nullable Principal key, String from) {
        this(key, from, false, ADMIN);
    }
    /** For a change whose consequences were checked already. */
    public Requester forcing() {
        return new Requester(key, from, true, operator);
    }

    /** As the audit log names it. */
    public String who() {
        return key == null ? operator : AuditRecord.KEY + key.label();
    }

    /** Why it may not change that queue, or null. */
    public @Nullable Refused refuse(String group, String queue) {
        return key == null || key.permissions().mayManage(group, queue)
                ? null
                : new Refused(
                        Reason.FORBIDDEN,
                        "",
                        "key '" + key.keyName() + "' needs the permission manage:" + Partitions.home(group) + "/"
                                + queue + " for this");
    }

    /** Why it may not change the queue that a command is about, or null; other commands are not looked at. */
    @Nullable
    Refused refuse(ControlCommand command) {
        if (command instanceof PutQueue put) {
            Refused refused = refuse(put.group(), put.queue().name());
            String denied = key == null
                    ? null
                    : RoutingAccess.denied(key, put.group(), put.queue().options());
            if (refused == null && denied != null) {
                return new Refused(Reason.FORBIDDEN, "", denied);
            }
            // Else a key could send messages where it may not publish.
            String deadLetters =
                    String.valueOf(put.queue().options().getOrDefault(QueueOption.DEAD_LETTER_QUEUE.label(), ""));
            return refused != null || deadLetters.isEmpty() ? refused : refuse(put.group(), deadLetters);
        }
        if (command instanceof ControlCommand.DeleteQueue delete) {
            return refuse(delete.group(), delete.queue());
        }
        if (command instanceof KeepingCommand.UndeleteItem undelete) {
            return refuse(undelete.group(), undelete.queue().isEmpty() ? "*" : undelete.queue());
        }
        if (command instanceof ControlCommand.DropSubscription drop) {
            return refuse(drop.group(), drop.queue());
        }
        return command instanceof ControlCommand.PurgeQueue purge ? refuse(purge.group(), purge.queue()) : null;
    }

    /** What to answer where a group's shard said nothing. Only the operator hears which one that is. */
    public Refused unanswered(GroupRecord asked, Throwable failure) {
        GroupRecord group = failure instanceof PartitionCalls.Unanswered partition ? partition.group : asked;
        return new Refused(
                Reason.UNAVAILABLE,
                "",
                key == null
                        ? "data shard " + group.shard() + ", which holds group '" + group.name() + "', did not answer ("
                                + failure.getMessage() + "): send the request again"
                        : "group '" + group.name() + "' did not answer: send the request again");
    }
}
