package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.ChangePresenceCommand;
import io.sluice.queuegroups.api.command.ClaimCommand;
import io.sluice.queuegroups.api.command.EndPresenceCommand;
import io.sluice.queuegroups.api.command.MalformedCommandException;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.entry.MessageArea;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.state.WorkBudget;

/** Applies the commands about a group's presences, and answers each. A repeated command changes nothing. */
record PresenceCommands(GroupContext context, Presences presences, LocalQueues locals) {
    static final String GONE = "the connection has lost its presence: connect again";
    static final String NO_MEMORY = StateHeap.refusal("delete local queues or kept sessions");

    private static final int MAX_COUNT = 100_000;

    /** A state may grow so far on its tenant's overdraft, since clients need some of it to consume. */
    private static final int SMALL_STATE_BYTES = 1024;

    void claim(CommandReader command, MessageArea area, int firstOrdinal) {
        ClaimCommand claim = ClaimCommand.read(command.payload());
        if (area.count() != claim.willCount()) {
            throw new MalformedCommandException("the will of a CLAIM does not add up");
        }
        ClientKey client = ClientKey.of(command);
        Presence presence = presences.find(client);
        if (presence == null) {
            if (!admits(command, claim)) {
                return;
            }
            presence = takeOver(claim);
            presence.expiryMs = claim.clientId().isEmpty() ? 0 : claim.expiryMs();
            presences.attach(presence, client, presences.wills().of(claim, command.entry(), area, firstOrdinal));
            deleteOrphans();
        }
        context.emit(client, new ShardEvent.Claimed(client.sender(), presence.id, presence.resumed, presence.state()));
    }

    private boolean admits(CommandReader command, ClaimCommand claim) {
        Presence known = presences.find(claim.clientId(), claim.keyName());
        if (known != null && known.client != null && !claim.mode().takesOver()) {
            context.fail(
                    command,
                    ErrorCode.ALREADY_EXISTS,
                    "another connection has the client id " + claim.clientId() + ": close it, or take another id");
        } else if (known == null && presences.size() >= MAX_COUNT) {
            context.fail(
                    command,
                    ErrorCode.QUOTA_EXCEEDED,
                    "a queue group has at most " + MAX_COUNT + " presences: delete sessions, or let them expire");
        } else if (claim.willCount() > 0 && !context.shard().hasOverdraft()) {
            context.fail(
                    command,
                    ErrorCode.QUOTA_EXCEEDED,
                    StateHeap.refusal("connect without a will, consume messages, delete kept sessions"));
        } else if (known == null
                && lacksMemory(command)
                && (claim.expiryMs() > 0 || !context.shard().hasOverdraft())) {
            context.fail(command, ErrorCode.QUOTA_EXCEEDED, NO_MEMORY);
        } else {
            return true;
        }
        return false;
    }

    static boolean lacksMemory(CommandReader command) {
        return (command.flags() & ShardCommand.OVER_LIMIT) != 0;
    }

    /** The presence with the client id, without its connection; or a new one. */
    private Presence takeOver(ClaimCommand claim) {
        Presence known = presences.find(claim.clientId(), claim.keyName());
        if (known != null) {
            presences.dismiss(known, ErrorCode.ALREADY_EXISTS, "another connection took the client id over");
            if (claim.mode().resumes()
                    && known.keyName.equals(claim.keyName())
                    && known.endMs() > context.idle().nowMs()) {
                presences.resume(known);
                return known;
            }
            presences.end(known);
        }
        return presences.make(claim.clientId(), claim.keyName());
    }

    void change(CommandReader command) {
        ChangePresenceCommand change = ChangePresenceCommand.read(command.payload());
        Presence presence = presences.find(new ClientKey(command.origin(), change.presence()));
        if (presence != null && presence.isOutdated(change.state())) {
            presences.detach(presence);
            presence = null;
        }
        if (presence == null && !change.leave()) {
            context.fail(command, ErrorCode.NOT_FOUND, GONE);
        } else if (presence == null || change.serial() <= presence.serial || change(command, presence, change)) {
            context.emit(ClientKey.of(command), new ShardEvent.Settled(command.sender(), 0, change.serial()));
        }
    }

    /** Returns false if the entries were refused. All else is done in any case. */
    private boolean change(CommandReader command, Presence presence, ChangePresenceCommand change) {
        boolean drains = context.shard().has(FormatFeature.SESSION_LINES) && presence.onlyDelivers(change.state());
        boolean exempt = context.shard().hasOverdraft()
                ? drains || presence.fits(change.state(), SMALL_STATE_BYTES)
                : !presence.wouldGrow(change.state());
        String problem = lacksMemory(command) && !exempt ? NO_MEMORY : presence.excess(change.state(), context.shard());
        if (problem == null) {
            presences.set(presence, change.state());
            presence.serial = change.serial();
        } else {
            context.fail(command, ErrorCode.TOO_LARGE, problem);
        }
        if (change.expiryMs() >= 0 && !presence.clientId.isEmpty()) {
            presence.expiryMs = change.expiryMs();
        }
        if (change.dropWill()) {
            presences.dropWill(presence);
        }
        if (change.leave()) {
            presence.awaitClient(change.returnMs());
            presences.detach(presence);
            presences.doWhatIsDue(presence);
            deleteOrphans();
        }
        return problem == null;
    }

    void end(CommandReader command) {
        long id = EndPresenceCommand.read(command.payload()).presenceId();
        Presence presence = presences.find(id);
        if (presence == null) {
            context.fail(command, ErrorCode.NOT_FOUND, "there is no presence " + id);
        } else {
            presences.dismiss(presence, ErrorCode.NOT_FOUND, "the session was deleted through the admin API");
            presences.end(presence);
            deleteOrphans();
        }
    }

    private void deleteOrphans() {
        locals.tick(new WorkBudget(context.limits().tickWorkCount()));
    }
}
