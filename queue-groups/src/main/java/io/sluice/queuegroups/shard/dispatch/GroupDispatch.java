package io.sluice.queuegroups.shard.dispatch;

import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.OutboxId;
import io.sluice.queuegroups.shard.replica.ShardStateMachine;
import io.sluice.queuegroups.shard.stats.DroppedMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Passes the effects of an entry to the verticles of their groups, and then signals each of these verticles once.
 *
 * <p><em>Confined to:</em> the shard's apply thread.
 */
public final class GroupDispatch implements ShardStateMachine.EffectSink {
    private final GroupVerticles verticles;
    private final InternalResponses internal;
    private final DroppedMessages dropped;
    private final DepartureReader departures;
    private final LeaderWork leader;
    private final List<QueueGroupVerticle> touched = new ArrayList<>();

    /** The receivers of the effects that ask the leader for a command. The first argument of a pair is the group. */
    public record LeaderWork(
            Consumer<OutboxId> forwarder,
            BiConsumer<Long, Effect.LanesWanted> headers,
            BiConsumer<Long, Effect.SchedulesDue> schedules) {}

    public GroupDispatch(
            GroupVerticles verticles,
            InternalResponses internal,
            DroppedMessages dropped,
            DepartureReader departures,
            LeaderWork leader) {
        this.verticles = verticles;
        this.internal = internal;
        this.dropped = dropped;
        this.departures = departures;
        this.leader = leader;
    }

    @Override
    public void emit(long groupId, long origin, Effect effect) {
        if (effect instanceof Effect.QueueDeleted deleted) {
            dropped.deleted(deleted);
            return;
        }
        if (effect instanceof Effect.EndedUnused ended) {
            dropped.endedUnused(ended);
            return;
        }
        if (effect instanceof Effect.TransactionTimedOut timedOut) {
            dropped.timedOut(timedOut);
            return;
        }
        if (effect instanceof Effect.Departed departed) {
            departures.add(departed);
            return;
        }
        if (effect instanceof Effect.OutboxOpened opened) {
            leader.forwarder.accept(opened.id());
            return;
        }
        if (effect instanceof Effect.LanesWanted wanted) {
            leader.headers.accept(groupId, wanted);
            return;
        }
        if (effect instanceof Effect.SchedulesDue due) {
            leader.schedules.accept(groupId, due);
            return;
        }
        if (internal.takes(origin, effect)) {
            return;
        }
        QueueGroupVerticle verticle = verticles.of(groupId);
        verticle.post(new AddressedEffect(origin, effect));
        if (touched.isEmpty() || touched.get(touched.size() - 1) != verticle) {
            touched.add(verticle);
        }
    }

    @Override
    public boolean wantsDepartures() {
        return departures.isOn();
    }

    @Override
    public void flush() {
        departures.flush();
        for (int i = 0; i < touched.size(); i++) {
            touched.get(i).signal();
        }
        touched.clear();
    }
}
