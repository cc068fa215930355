package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.ChangeSessionStateCommand;
import io.sluice.queuegroups.api.command.ClaimCommand;
import io.sluice.queuegroups.api.command.EndSessionStateCommand;
import io.sluice.queuegroups.api.command.MalformedCommandException;
import io.sluice.queuegroups.machine.context.Advice;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.entry.MessageArea;
import io.sluice.queuegroups.machine.state.StateHeap;
import io.sluice.queuegroups.machine.state.WorkBudget;

/**
 * Applies the commands that claim, change and end the session states of one group.
 *
 * <p>A retransmitted claim changes nothing while its connection is still attached; after that it counts as a new claim.
 * A retransmitted change is ignored if its entries were accepted; see {@link SessionState#serial}.
 */
record SessionStateCommands(GroupContext context, SessionStates sessionStates, TemporaryQueues temporaryQueues) {
    static final String LOST_MESSAGE = "the connection has lost its presence: connect again";
    static final String NO_MEMORY = StateHeap.refusal("delete local queues or kept sessions");

    static final int MAX_COUNT = 100_000;

    /**
     * A session state may grow to this size while its tenant overdraws its heap limit, because a client needs some
     * state in order to consume.
     */
    private static final int SMALL_STATE_BYTES = 1024;

    /**
     * Attaches the sending connection to a new or resumed session state, and responds with its entries. Any other
     * connection with the same client id is disconnected, or the claim is refused, depending on the claim's mode.
     */
    void claim(CommandReader command, MessageArea area, int firstOrdinal) {
        ClaimCommand claim = ClaimCommand.read(command.payload());
        if (area.count() != claim.willCount()) {
            throw new MalformedCommandException("the will of a CLAIM does not add up");
        }
        ClientKey client = ClientKey.of(command);
        SessionState sessionState = sessionStates.find(client);
        if (sessionState == null) {
            if (!checkClaim(command, claim)) {
                return;
            }
            sessionState = takeOver(claim);
            sessionState.expiryMs =
                    claim.clientId().isEmpty() ? 0 : sessionStates.grantedExpiryMs(sessionState, claim.expiryMs());
            sessionStates.attach(
                    sessionState, client, sessionStates.wills().of(claim, command.entry(), area, firstOrdinal));
            deleteDueQueues();
        }
        context.emit(
                client,
                new ShardEvent.Claimed(
                        client.sender(), sessionState.id, sessionState.resumed, sessionState.copyOfEntries()));
    }

    /** Returns whether the claim is allowed. If not, sends the refusal. */
    private boolean checkClaim(CommandReader command, ClaimCommand claim) {
        SessionState existing = sessionStates.find(claim.clientId(), claim.keyName());
        if (existing != null && existing.client != null && !claim.mode().takesOver()) {
            context.fail(
                    command,
                    ErrorCode.ALREADY_EXISTS,
                    "another connection has the client id " + claim.clientId() + ": close it, or take another id");
        } else if (existing == null && sessionStates.size() >= MAX_COUNT) {
            context.fail(
                    command,
                    ErrorCode.QUOTA_EXCEEDED,
                    Advice.DELETE_SESSIONS.after(
                            "a queue group has at most " + MAX_COUNT
                                    + " session states: delete sessions, or let them expire",
                            context.shard()));
        } else if (claim.willCount() > 0 && !context.shard().hasOverdraft()) {
            context.fail(
                    command,
                    ErrorCode.QUOTA_EXCEEDED,
                    StateHeap.refusal("connect without a will, consume messages, delete persistent sessions"));
        } else if (existing == null
                && lacksMemory(command)
                && (claim.expiryMs() > 0 || !context.shard().hasOverdraft())) {
            context.fail(command, ErrorCode.QUOTA_EXCEEDED, Advice.DELETE_SESSIONS.after(NO_MEMORY, context.shard()));
        } else {
            return true;
        }
        return false;
    }

    /** Whether the leader has marked the command's tenant as over its heap limit. */
    static boolean lacksMemory(CommandReader command) {
        return (command.flags() & ShardCommand.OVER_LIMIT) != 0;
    }

    /**
     * Returns the session state for a claim. An existing one with the same client id loses its connection. It is
     * resumed if the claim requests that, has the same API key, and comes before the expiry. Otherwise it ends, even if
     * it belongs to another API key (see {@link SessionStates#end}), and a new one is created.
     */
    private SessionState takeOver(ClaimCommand claim) {
        SessionState existing = sessionStates.find(claim.clientId(), claim.keyName());
        if (existing != null) {
            sessionStates.disconnect(existing, ErrorCode.ALREADY_EXISTS, "another connection took the client id over");
            if (claim.mode().resumes()
                    && existing.keyName.equals(claim.keyName())
                    && existing.endMs() > context.idleClock().nowMs()) {
                sessionStates.resume(existing);
                return existing;
            }
            sessionStates.end(existing);
        }
        return sessionStates.create(claim.clientId(), claim.keyName());
    }

    /**
     * Applies a CHANGE_PRESENCE, and responds to it. A change from an outdated claim of a consumer group detaches the
     * connection instead. A request to leave succeeds even without a session state.
     */
    void change(CommandReader command) {
        ChangeSessionStateCommand change = ChangeSessionStateCommand.read(command.payload());
        SessionState sessionState = sessionStates.find(new ClientKey(command.origin(), change.sessionState()));
        if (sessionState != null && sessionState.isOutdated(change.state())) {
            sessionStates.detach(sessionState);
            sessionState = null;
        }
        if (sessionState == null && !change.leave()) {
            context.fail(command, ErrorCode.NOT_FOUND, LOST_MESSAGE);
        } else if (sessionState == null
                || change.serial() <= sessionState.serial
                || change(command, sessionState, change)) {
            context.emit(ClientKey.of(command), new ShardEvent.Settled(command.sender(), 0, change.serial()));
        }
    }

    /**
     * Applies a change, and returns false if its entries were refused. Even then it sets the new expiry time, withdraws
     * the will and detaches the connection, as far as the change requests these.
     */
    private boolean change(CommandReader command, SessionState sessionState, ChangeSessionStateCommand change) {
        boolean onlyDeliveries =
                context.shard().has(FormatFeature.SESSION_LINES) && sessionState.growsOnlyDeliveries(change.state());
        boolean exempt = context.shard().hasOverdraft()
                ? onlyDeliveries || sessionState.fits(change.state(), SMALL_STATE_BYTES)
                : !sessionState.wouldGrow(change.state());
        String problem = lacksMemory(command) && !exempt
                ? Advice.DELETE_SESSIONS.after(NO_MEMORY, context.shard())
                : sessionState.limitViolation(change.state(), context.shard());
        if (problem == null) {
            sessionStates.set(sessionState, change.state());
            sessionState.serial = change.serial();
        } else {
            context.fail(command, ErrorCode.TOO_LARGE, problem);
        }
        if (change.expiryMs() >= 0 && !sessionState.clientId.isEmpty()) {
            sessionState.expiryMs = sessionStates.grantedExpiryMs(sessionState, change.expiryMs());
        }
        if (change.dropWill()) {
            sessionStates.dropWill(sessionState);
        }
        if (change.leave()) {
            sessionState.extendForReconnect(change.returnMs());
            sessionStates.detach(sessionState);
            sessionStates.processDue(sessionState);
            deleteDueQueues();
        }
        return problem == null;
    }

    /**
     * Applies an END_PRESENCE from the admin API, which disconnects the client and ends its session state; see
     * {@link SessionStates#end}. It responds only if the session state does not exist.
     */
    void end(CommandReader command) {
        long id = EndSessionStateCommand.read(command.payload()).sessionStateId();
        SessionState sessionState = sessionStates.find(id);
        if (sessionState == null) {
            context.fail(command, ErrorCode.NOT_FOUND, "there is no session state " + id);
        } else {
            sessionStates.disconnect(
                    sessionState, ErrorCode.NOT_FOUND, "the session was deleted through the admin API");
            sessionStates.end(sessionState);
            deleteDueQueues();
        }
    }

    /**
     * Deletes temporary queues that are due, which include the exclusive queues of an ended session state. It has the
     * budget of one tick, and later ticks delete the rest.
     */
    private void deleteDueQueues() {
        temporaryQueues.tick(new WorkBudget(context.limits().tickWorkCount()));
    }
}
