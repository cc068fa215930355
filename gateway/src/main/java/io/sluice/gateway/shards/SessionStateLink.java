package io.sluice.gateway.shards;

import io.sluice.gateway.spi.Operations.SessionStateChange;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.PresenceState;
import io.sluice.protocol.SessionEntries;
import io.sluice.protocol.frame.ChangePresence;
import io.sluice.queuegroups.api.ConsumerAsk;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.ChangeSessionStateCommand;
import io.sluice.queuegroups.api.command.ClaimCommand;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One connection's access to a <em>session state</em>: the key-value entries that a shard stores under a client id,
 * such as an MQTT session or the offsets of a Kafka consumer group. The connection first <em>claims</em> the session
 * state, which makes it the only writer. This class sends the claim, then the changes in order, and finally gives up
 * the claim. A claim may carry a <em>will</em>, a message that the shard publishes if the connection is lost.
 *
 * <p><em>Invariants:</em> one change is in flight at a time, and the changes that wait for it are merged where
 * possible. Once the claim has been sent, the shard is eventually notified that the connection has left, whatever
 * happens. <em>Confined to:</em> one event loop.
 */
public final class SessionStateLink implements ConsumerProbe.Target {
    private final ShardLink shards;
    private final Route route;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>(1);
    private @Nullable Owner owner;
    private @Nullable ShardCall claiming;
    private long sender;
    private long serial;
    private int returnMs;
    private boolean claimed;
    private boolean changing;
    private boolean leaving;

    /** The connection that claims the session state. It gets no calls after {@link #ended}. */
    public interface Owner {
        void claimed(ShardEvent.Claimed claimed);

        /** Called when the claim was refused, or the session state is lost. */
        void ended(Refusal why);
    }

    private record Waiting(SessionStateChange change, Promise<Void> done) {}

    public SessionStateLink(ShardLink shards, Route route, Owner owner) {
        this.shards = shards;
        this.route = route;
        this.owner = owner;
    }

    /**
     * Returns the {@linkplain Senders sender number} by which commands name the session state; 0 before the claim
     * succeeds, and once it is given up.
     */
    public long sender() {
        return claimed && !leaving ? sender : 0;
    }

    public boolean isLeaving() {
        return leaving;
    }

    public void claim(ClaimCommand claim) {
        if (owner != null) {
            claiming = ShardCall.start(shards, route, claim, ShardCall.DEFAULT_MAX_REPEATS, this::answered);
            sender = claiming.sender();
            if (claim.willCount() > 0) {
                // After this time, the shard may have considered this gateway lost and published the will. A later
                // retransmission would store the will again.
                claiming.repeatOnlyFor(shards.gatewayLostMs());
            }
        }
    }

    private void answered(ShardEvent event) {
        claiming = null;
        if (event instanceof ShardEvent.Claimed response && owner != null) {
            claimed = true;
            shards.senders().replace(sender, this::on);
            shards.consumerProbe().add(this);
            owner.claimed(response);
            sendNext();
        } else if (event instanceof ShardEvent.Failed failed) {
            lose(failed.code(), failed.explanation());
        } else {
            on(event);
        }
    }

    private void on(ShardEvent event) {
        if (event instanceof ShardEvent.ConsumerClosed closed && !(claimed && leaving)) {
            lose(closed.code(), closed.message());
        }
    }

    /**
     * Gives up the claim without publishing the will, drops the waiting changes, and reports the reason to the owner.
     */
    public void lose(ErrorCode code, String message) {
        Owner notified = owner;
        if (notified != null) {
            waiting.clear();
            // A retransmitted claim may still be applied, and would cause a second will.
            end(true);
            notified.ended(Refusal.of(code, message));
        }
    }

    /**
     * Gives up the claim, because the connection has ended. Its waiting changes are still applied.
     *
     * @param clientReturnMs see {@link ChangeSessionStateCommand#returnMs}
     */
    public void close(int clientReturnMs) {
        returnMs = clientReturnMs;
        end(false);
    }

    private void end(boolean dropWill) {
        owner = null;
        if (claiming != null) {
            claiming.cancel();
            claiming = null;
        }
        forget();
        if (sender != 0) {
            change(new SessionStateChange(Map.of(), dropWill, true, ChangePresence.SAME_EXPIRY), Promise.promise());
        }
    }

    private void forget() {
        shards.consumerProbe().remove(this);
        shards.senders().remove(sender);
    }

    /**
     * Sends a change after the earlier ones. Its {@link #sizeBytes} must not exceed {@link PresenceState#MAX_BYTES}.
     */
    public void change(SessionStateChange change, Promise<Void> done) {
        leaving |= change.leave();
        waiting.add(new Waiting(change, done));
        sendNext();
    }

    /** Returns the size of the change's entries. A removal counts as an entry with a value of one byte. */
    public static long sizeBytes(SessionStateChange change) {
        return change.state().entrySet().stream()
                .mapToLong(entry -> PresenceState.entryBytes(
                        entry.getKey(), entry.getValue().isEmpty() ? " " : entry.getValue()))
                .sum();
    }

    private void sendNext() {
        if (changing || waiting.isEmpty() || !claimed && owner != null) {
            return;
        }
        List<Waiting> batch = new ArrayList<>();
        Map<String, String> state = new TreeMap<>();
        boolean dropWill = false;
        boolean leave = false;
        long expiryMs = ChangePresence.SAME_EXPIRY;
        long bytes = 0;
        // New MQTT topic filters may be refused for lack of capacity. So they are not merged with other changes, such
        // as the progress of QoS 2 messages, which would be refused with them.
        boolean subscribes = SessionEntries.subscribes(waiting.element().change.state());
        while (!waiting.isEmpty()
                && SessionEntries.subscribes(waiting.element().change.state()) == subscribes
                && bytes + sizeBytes(waiting.element().change) <= PresenceState.MAX_BYTES) {
            batch.add(waiting.element());
            SessionStateChange next = waiting.remove().change;
            state.putAll(next.state());
            dropWill |= next.dropWill();
            leave |= next.leave();
            expiryMs = next.expiryMs() < 0 ? expiryMs : next.expiryMs();
            bytes += sizeBytes(next);
        }
        ChangeSessionStateCommand command =
                new ChangeSessionStateCommand(sender, ++serial, dropWill, leave, expiryMs, state, leave ? returnMs : 0);
        changing = true;
        if (command.leave()) {
            forget();
        }
        ShardCall.start(shards, route, command, ShardCall.UNTIL_ANSWERED, event -> changed(batch, event));
    }

    private void changed(List<Waiting> batch, ShardEvent event) {
        ShardEvent.Failed refusal = event instanceof ShardEvent.Failed failed ? failed : null;
        if (refusal != null && refusal.code() == ErrorCode.NOT_FOUND && !leaving) {
            lose(ErrorCode.UNAVAILABLE, refusal.explanation());
        }
        for (Waiting each : batch) {
            if (owner != null) {
                each.done.complete(null, refusal == null ? null : Refusal.of(refusal));
            }
        }
        changing = false;
        sendNext();
    }

    @Override
    public Route route() {
        return route;
    }

    @Override
    public @Nullable ConsumerAsk livenessQuery() {
        return leaving ? null : new ConsumerAsk(route.groupId, sender, 0, ConsumerAsk.NO_TAG, ConsumerAsk.NO_TAG);
    }

    @Override
    public void doubt() {}
}
