package io.sluice.queuegroups.machine.queue;

import io.sluice.queuegroups.api.DropReason;
import io.sluice.queuegroups.api.SubscriptionStats;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.context.Holdings;
import io.sluice.queuegroups.machine.context.QueueDefinition;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.LineReader;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.SharedRuns;
import io.sluice.queuegroups.machine.subscription.Attempts;
import io.sluice.queuegroups.machine.subscription.DeadLetters;
import io.sluice.queuegroups.machine.subscription.Subscription;
import io.sluice.queuegroups.machine.subscription.Waiting;
import java.util.function.Function;

/**
 * A subscription of a topic: its place in the line of its filter, and the consumers that share it.
 *
 * <p>Messages that a consumer got, or that wait for redelivery, are with the subscription until they are settled.
 */
final class TopicSubscription implements RedriveTarget {
    /** Messages that came back take more memory than those in the line. */
    private static final int MOST_RETURNED = 1_000;

    private static final int DURABLE = 1;
    private static final int PAUSED = 2;

    final String name;
    final TopicLine line;
    final Subscription consumers;
    /** Whether it stays when its last consumer goes. */
    boolean durable;

    private final GroupContext context;
    private final Holdings holdings;
    private final LineReader reader;

    private TopicSubscription(long id, Options options, Shared shared, Function<Holdings, LineReader> reader) {
        this.context = shared.context();
        this.name = options.name();
        this.durable = options.durable();
        this.line = options.line();
        this.holdings = new Holdings(shared.runs(), shared.topic().definition(), shared.topic());
        this.reader = reader.apply(holdings);
        this.consumers = new Subscription(id, shared.context(), holdings, this.reader, shared.deadLetters());
    }

    /** A new one, which gets what is published from now on. */
    TopicSubscription(long id, Options options, Shared shared) {
        this(
                id,
                options,
                shared,
                holdings ->
                        new LineReader(options.line().ready, shared.context().nowMs(), holdings::restore));
    }

    /** @param name empty where it has none @param durable whether it stays when its last consumer goes */
    record Options(String name, boolean durable, TopicLine line) {}

    /** What all subscriptions of a topic have in common. @param topic counts what they count */
    record Shared(GroupContext context, Holdings topic, SharedRuns runs, DeadLetters deadLetters) {}

    long id() {
        return consumers.id();
    }

    void redefine(QueueDefinition definition, boolean otherWayOut) {
        holdings.redefine(definition);
        consumers.redefined(otherWayOut);
    }

    /** @param waits for its turn @param idle whether it gets one when messages come */
    void verify(boolean waits, boolean idle) {
        consumers.verify(Run.NEVER, !waits);
        Check.that(waits || idle || !consumers.dispatcher().isAsked(), "a subscription with consumers is never served");
    }

    LineReader reader() {
        return reader;
    }

    @Override
    public Subscription subscription() {
        return consumers;
    }

    @Override
    public String subscriptionName() {
        return name;
    }

    @Override
    public int fitting(Run run) {
        return consumers.dispatcher().isFull() || consumers.redeliveries().runs() >= MOST_RETURNED ? 0 : run.count();
    }

    /** They go before all that it has not read. */
    @Override
    public void takeBack(Run run) {
        Run placed = line.place(run.revived(holdings.definition().expiryMs(context.nowMs(), 0)));
        holdings.restore(placed);
        context.ledger().release(run);
        consumers.redeliveries().add(new Waiting(placed, Attempts.NONE, 0));
    }

    /** Whether it ends now. */
    boolean isAbandoned() {
        return !durable && consumers.subscribers().isEmpty();
    }

    SubscriptionStats stats() {
        long oldestMs = Math.min(reader.oldestMs(), consumers.oldestMs());
        return new SubscriptionStats(
                name,
                line.filter,
                durable,
                consumers.dispatcher().isPausedAlone(),
                consumers.subscribers().size(),
                reader.messages() + consumers.redeliveries().messages(),
                reader.bytes() + consumers.redeliveries().bytes(),
                oldestMs == Run.NEVER ? 0 : context.nowMs() - oldestMs,
                consumers.unacked(),
                reader.missed() + holdings.counters().dropped(DropReason.EXPIRED));
    }

    /** Drops everything that no consumer has. */
    void purge() {
        long count = reader.skipAll() + consumers.redeliveries().messages();
        consumers.purge();
        holdings.dropped(count, DropReason.PURGED);
    }

    /** Gives up what it has, and its place. */
    void end() {
        consumers.leave();
        reader.leave();
    }

    void write(StateWriter out) {
        out.varint(id());
        out.string(name);
        out.varint((durable ? DURABLE : 0) | (consumers.dispatcher().isPausedAlone() ? PAUSED : 0));
        out.varint(line.id);
        reader.write(out);
        holdings.write(out);
        consumers.write(out);
    }

    static TopicSubscription read(StateReader in, TopicLines lines, Shared shared) {
        long id = in.varint();
        String name = in.string();
        long flags = in.varint();
        Options options = new Options(name, (flags & DURABLE) != 0, lines.get(in.varint()));
        TopicSubscription subscription = new TopicSubscription(
                id, options, shared, holdings -> LineReader.read(in, options.line().ready, holdings::restore));
        subscription.holdings.read(in);
        subscription.consumers.read(in);
        subscription.consumers.dispatcher().pauseAlone((flags & PAUSED) != 0);
        return subscription;
    }
}
