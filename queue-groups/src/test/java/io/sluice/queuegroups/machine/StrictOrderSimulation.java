package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.ConsumerRole;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.AttachConsumerCommand;
import io.sluice.queuegroups.api.command.DetachConsumerCommand;
import io.sluice.queuegroups.api.command.GatewayLostCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.ReturnReason;
import io.sluice.queuegroups.api.command.SeekCommand;
import io.sluice.queuegroups.api.command.SetPrefetchCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SettleCommand.Settlement;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.api.command.TimeOutCommand;
import io.sluice.queuegroups.api.command.UnsubscribeCommand;
import io.sluice.queuegroups.machine.context.Effects;
import io.sluice.queuegroups.machine.context.MachineLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Consumers of one stream's subscription come, go, crash, resume, stop and settle at random, while leaders change. A
 * judge checks at each delivery that all lower unsettled offsets are checked out to the same consumer. The number in a
 * message is its offset. A second machine restarts now and then, and must stay the same.
 */
final class StrictOrderSimulation {
    static final String OVERTAKEN = "unsettled offsets that the consumer of offset";

    private static final long QUEUE = 10;
    private static final long DEAD = 11;
    private static final int STEPS = 250;
    private static final int GRACE_MS = 700;
    private static final MachineLimits FEW_RUNS = new MachineLimits(
            /* maxProducersPerGroup= */ 100,
            /* producerExpiryMs= */ 86_400_000L,
            /* maxConsumersPerQueue= */ 100,
            /* maxUnsettledRunsPerQueue= */ 4,
            /* maxUnsettledRunsPerTenant= */ 1_000,
            /* maxRejectedRangesPerProducer= */ 64,
            /* maxProducerBytesPerTenant= */ 1 << 20,
            /* tickWorkCount= */ 1_000,
            /* maxSubscriptionsPerTenant= */ 100,
            /* maxDedupeIdsPerTenant= */ 100);

    private final Harness h;
    private final Random random;
    private final Clients clients;
    private final SubscriptionMode mode;
    private final boolean hasPriorities;
    private final Clients.Taker deadLetters;
    /** The consumers that the shard has, by sender. */
    private final TreeMap<Long, Reader> readers = new TreeMap<>();

    private final TreeSet<Long> unsettled = new TreeSet<>();
    /** The deliveries of the present entry, which are judged when its dead letters are known. */
    private final List<Effect> effects = new ArrayList<>();

    private ShardMachine replica;
    private long end = 1;
    private long nextSender = 2_000;

    /** What a client knows of its consumer. Each has a gateway of its own. */
    private static final class Reader {
        /** The offsets that it has, by tag. */
        final TreeMap<Long, Long> out = new TreeMap<>();

        long sender;
        int epoch;
        int demotions;
        long frames;
        long lastTag;
        boolean attached = true;
        boolean stopped;
        boolean timedOut;
        ConsumerRole role = ConsumerRole.NONE;

        int node() {
            return (int) sender;
        }

        long origin() {
            return new Origin(node(), 1, 0).pack();
        }
    }

    private StrictOrderSimulation(long seed, SubscriptionMode mode) {
        this.mode = mode;
        hasPriorities = seed % 5 < 2;
        random = new Random(seed);
        h = new Harness(seed % 3 == 0 ? FEW_RUNS : MachineLimits.DEFAULT);
        replica = new ShardMachine(h.limits);
        h.apply(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        clients = new Clients(h);
        h.queue(DEAD, QueueOptions.DEFAULT.with(Map.of("maxMessages", 2)));
        Map<String, Object> options = Map.of(
                "form",
                "stream",
                "consumerMode",
                mode == SubscriptionMode.SINGLE ? "shared" : "single",
                "orderByKey",
                mode == SubscriptionMode.SINGLE && seed % 2 == 0,
                "keepUnacked",
                seed % 4 == 3,
                "maxDeliveries",
                2 + random.nextInt(4),
                "redeliveryDelayMs",
                100 * random.nextInt(3));
        h.queueAsLeader(QUEUE, QueueOptions.DEFAULT.with(options), DEAD);
        deadLetters = clients.subscribe(DEAD, 100);
        h.listener = effects::add;
        subscribe();
    }

    /** @param mode {@code DEFAULT} for a queue with the option {@code consumerMode=single} instead */
    static void run(long seed, SubscriptionMode mode) {
        try {
            StrictOrderSimulation simulation = new StrictOrderSimulation(seed, mode);
            for (int i = 0; i < STEPS; i++) {
                simulation.step();
                simulation.compareReplica();
            }
            simulation.finish();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed " + seed + ": " + e, e);
        }
    }

    private void step() {
        switch (random.nextInt(24)) {
            case 0, 1, 2 -> publish();
            case 3, 4 -> subscribe();
            case 5, 6, 7 -> pass(random.nextInt(10) == 0 ? 12_000 : random.nextInt(500));
            case 8 -> h.restart();
            case 9 -> replica = ShardMachine.restore(Harness.join(replica.capture()));
            case 10 -> ackDeadLetters();
            case 11 -> seek();
            default -> act();
        }
    }

    private void act() {
        List<Reader> busy = readers.values().stream()
                .filter(each -> !each.out.isEmpty() || random.nextInt(4) == 0)
                .toList();
        if (busy.isEmpty()) {
            return;
        }
        Reader reader = busy.get(random.nextInt(busy.size()));
        switch (reader.attached ? random.nextInt(16) : 0) {
            case 0 -> resume(reader);
            case 1 -> leave(reader, new UnsubscribeCommand());
            case 2 -> leave(reader, new DetachConsumerCommand(0, Long.MAX_VALUE, random.nextBoolean()));
            case 3 -> detach(reader, from(reader, new DetachConsumerCommand(GRACE_MS, Long.MAX_VALUE)));
            case 4 -> detach(reader, new GatewayLostCommand(reader.node(), 1, GRACE_MS).forShard());
            case 5 -> {
                reader.stopped = true;
                apply(from(reader, new SetPrefetchCommand(0, 1, 1, true)));
            }
            case 6 -> apply(from(reader, new SetPrefetchCommand(random.nextInt(8), 1 << 20)));
            default -> settle(reader);
        }
    }

    private static ShardCommand from(Reader reader, Payload payload) {
        return payload.from(TENANT, GROUP, reader.origin(), reader.sender);
    }

    private void publish() {
        List<Messages.Spec> batch = new ArrayList<>();
        for (int left = 1 + random.nextInt(5); left > 0; left--) {
            unsettled.add(end);
            batch.add(new Messages.Spec(end++).withKey(random.nextBoolean() ? "" : "k" + random.nextInt(3)));
        }
        clients.send(QUEUE, batch);
        judge();
    }

    private void subscribe() {
        if (readers.size() < 4) {
            Reader reader = new Reader();
            reader.sender = nextSender++;
            readers.put(reader.sender, reader);
            SubscriptionSpec spec = new SubscriptionSpec("s", "", true)
                    .withMode(mode)
                    .withPriority(hasPriorities ? random.nextInt(3) - 1 : 0);
            apply(from(reader, new SubscribeCommand(QUEUE, random.nextInt(8), 1 << 20, spec, "key")));
        }
    }

    private void leave(Reader reader, Payload how) {
        readers.remove(reader.sender);
        apply(from(reader, how));
    }

    private void detach(Reader reader, ShardCommand how) {
        reader.attached = false;
        apply(how);
    }

    private void resume(Reader reader) {
        reader.timedOut = false;
        Payload attach = new AttachConsumerCommand(reader.origin(), reader.sender, reader.lastTag);
        readers.remove(reader.sender);
        reader.sender = nextSender++;
        reader.attached = true;
        reader.frames = 0;
        reader.demotions = 0;
        readers.put(reader.sender, reader);
        apply(from(reader, attach));
    }

    private void settle(Reader reader) {
        if (reader.out.isEmpty()) {
            return;
        }
        long first = List.copyOf(reader.out.keySet()).get(random.nextInt(reader.out.size()));
        long last = Math.min(reader.lastTag, first + random.nextInt(4));
        switch (random.nextInt(12)) {
            case 0 -> settle(reader, new Settlement(Outcome.REQUEUE, 0, first, last));
            case 1 -> settle(reader, new Settlement(Outcome.REQUEUE, 1 + random.nextInt(600), first, last));
            case 2 -> settle(reader, new Settlement(Outcome.REQUEUE, -1, first, last));
            case 3 -> settle(reader, new Settlement(Outcome.RELEASE, 0, first, last));
            case 4 -> settle(reader, new Settlement(Outcome.RELEASE, ReturnReason.UNSENT, 0, first, reader.lastTag));
            case 5 -> settle(reader, new Settlement(Outcome.DISCARD, 0, first, last));
            case 6 -> timeOut(reader, first, random.nextBoolean());
            case 7, 8 -> settle(reader, Harness.ack(1, last));
            default -> settle(reader, Harness.ack(first, last));
        }
    }

    /** A consumer loses all its messages at its second timeout, or if another one can take over. */
    private void timeOut(Reader reader, long tag, boolean again) {
        reader.timedOut = true;
        reader.out.remove(tag);
        if (again || readers.values().stream().anyMatch(each -> each.attached && !each.stopped && !each.timedOut)) {
            reader.out.clear();
        }
        apply(from(reader, new TimeOutCommand(reader.epoch, tag, false, again)));
    }

    /** A discarded message counts as settled only when the dead-letter queue has it. */
    private void settle(Reader reader, Settlement settlement) {
        Map<Long, Long> range = reader.out.subMap(settlement.firstTag(), settlement.lastTag() + 1);
        if (settlement.outcome() == Outcome.ACK) {
            range.values().forEach(unsettled::remove);
        }
        range.clear();
        reader.timedOut = false;
        apply(from(reader, new SettleCommand(reader.epoch, ++reader.frames, 1, List.of(settlement))));
    }

    private void seek() {
        if (random.nextInt(4) == 0) {
            long to = random.nextLong(Math.max(1, end - 10), end + 1);
            readers.values().forEach(reader -> reader.out.clear());
            unsettled.clear();
            for (long offset = to; offset < end; offset++) {
                unsettled.add(offset);
            }
            apply(new SeekCommand(QUEUE, "s", StartPosition.offset(to)).forGroup(TENANT, GROUP));
        }
    }

    private void ackDeadLetters() {
        deadLetters.ackAll();
        judge();
    }

    private void pass(long ms) {
        long endMs = h.nowMs + ms;
        while (h.machine.nextDueMs() <= endMs) {
            h.nowMs = Math.max(h.nowMs, h.machine.nextDueMs());
            clients.take(h.tick(0));
            judge();
        }
        h.nowMs = endMs;
    }

    private void apply(ShardCommand command) {
        clients.apply(command);
        judge();
    }

    private void judge() {
        clients.fanOut();
        for (Effect effect : effects) {
            if (effect instanceof Effect.Deliver dead && dead.queueId() == DEAD) {
                h.ids(dead).forEach(unsettled::remove);
            }
        }
        for (Effect effect : effects) {
            assertThat(effect).isNotInstanceOf(ShardEvent.Failed.class);
            if (effect instanceof ShardEvent.Subscribed subscribed) {
                readers.get(subscribed.sender()).epoch = subscribed.epoch();
                readers.get(subscribed.sender()).role = subscribed.role();
            } else if (effect instanceof ShardEvent.RoleChanged changed) {
                Reader reader = readers.get(changed.sender());
                assertThat(changed.demotions() > reader.demotions
                                || changed.role().compareTo(reader.role) > 0)
                        .isTrue();
                reader.role = changed.role();
                reader.demotions = changed.demotions();
            } else if (effect instanceof ShardEvent.ConsumerClosed closed) {
                readers.remove(closed.sender());
            } else if (effect instanceof Effect.Deliver deliver && deliver.queueId() == QUEUE) {
                judge(readers.get(deliver.sender()), deliver);
            }
        }
        effects.clear();
        if (mode == SubscriptionMode.SINGLE) {
            List<ConsumerRole> roles = readers.values().stream()
                    .map(each -> each.role)
                    .filter(role -> role != ConsumerRole.STOPPED)
                    .toList();
            assertThat(roles).filteredOn(ConsumerRole.ACTIVE::equals).hasSize(Math.min(1, roles.size()));
        }
    }

    private void judge(Reader reader, Effect.Deliver deliver) {
        assertThat(reader.role).isEqualTo(mode == SubscriptionMode.SINGLE ? ConsumerRole.ACTIVE : ConsumerRole.NONE);
        assertThat(deliver.firstOffset()).isEqualTo(h.ids(deliver).get(0));
        for (long offset : h.ids(deliver)) {
            assertThat(unsettled.headSet(offset))
                    .as("%s %d must have", OVERTAKEN, offset)
                    .isSubsetOf(reader.out.values());
            assertThat(unsettled).contains(offset);
            reader.out.put(++reader.lastTag, offset);
        }
    }

    private void compareReplica() {
        assertThat(h.machine.groups().quarantineCause(GROUP)).isNull();
        h.log.tailMap(replica.appliedIndex(), false)
                .forEach((index, entry) -> replica.apply(index, entry, Effects.DROP));
        assertThat(replica.stateHash()).as("state of the replica").isEqualTo(h.machine.stateHash());
    }

    /** A healthy consumer gets all that is left. */
    private void finish() {
        while (!readers.isEmpty()) {
            leave(readers.firstEntry().getValue(), new UnsubscribeCommand());
        }
        subscribe();
        Reader last = readers.firstEntry().getValue();
        apply(from(last, new SetPrefetchCommand(50, 1 << 20)));
        for (int round = 0; round < 500 && !unsettled.isEmpty(); round++) {
            if (last.out.isEmpty()) {
                ackDeadLetters();
                pass(60_000);
            } else {
                settle(last, Harness.ack(1, last.lastTag));
            }
        }
        assertThat(unsettled).isEmpty();
    }
}
