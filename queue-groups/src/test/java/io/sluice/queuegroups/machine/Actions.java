package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.DedupeScope;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.OverflowPolicy;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.CloseProducerCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.FailureReason;
import io.sluice.queuegroups.api.command.FailureReasons;
import io.sluice.queuegroups.api.command.OpenProducerCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.PublishCommand.Section;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SettleCommand.Settlement;
import io.sluice.queuegroups.api.command.SkipSequencesCommand;
import io.sluice.queuegroups.api.command.TickCommand;
import io.sluice.queuegroups.api.command.TimeoutState;
import io.sluice.queuegroups.machine.Model.ModelProducer;
import io.sluice.queuegroups.machine.Model.Part;
import io.sluice.queuegroups.machine.ModelQueue.ModelConsumer;
import io.sluice.queuegroups.machine.context.ClientKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** Makes random commands for a {@link Simulation}, with what is expected of them. */
final class Actions {
    private static final long[] QUEUES = {
        10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 30, 30, 31, 31, 32, 33
    };

    private static final String[] FAIR_BY = {"key", "key", "header:" + Messages.HEADER, ""};

    private final Simulation s;
    private final Random random;
    private final Model model;

    Actions(Simulation simulation) {
        this.s = simulation;
        this.random = simulation.random;
        this.model = simulation.model;
    }

    private static <T> T pick(Collection<T> all, Random random) {
        return new ArrayList<>(all).get(random.nextInt(all.size()));
    }

    private ClientKey client(int base, int range) {
        return new ClientKey(new Origin(1 + random.nextInt(2), 1, 0).pack(), base + random.nextInt(range));
    }

    Action define(long queueId) {
        long deadLetters = queueId == 13 ? 21 : queueId == 18 ? 22 : queueId == 10 || queueId == 14 ? 20 : 0;
        QueueOptions options = options(queueId).with(QueueOption.PAUSED, random.nextInt(8) == 0);
        return define(queueId, random.nextInt(20) == 0 ? 0 : deadLetters, options);
    }

    /** It is not paused. */
    Action define(long queueId, long deadLetters) {
        return define(queueId, deadLetters, options(queueId));
    }

    private Action define(long queueId, long deadLetters, QueueOptions chosen) {
        QueueOptions options = chosen.with(QueueOption.SUSPECT_RULE, model.version < 4 ? "" : "timed");
        ShardCommand command = new DefineQueueCommand(
                        s.controlIndex() + 10, queueId, deadLetters, "q" + queueId, options)
                .forGroup(Simulation.TENANT, Simulation.GROUP);
        Action action = new Action(command);
        action.before = () -> model.define(queueId, options, deadLetters);
        return action;
    }

    private QueueOptions options(long queueId) {
        long bound = queueId == 21 || queueId == 22 ? 10 : 0;
        if (queueId == 11 || queueId == 12 || queueId == 13 || queueId == 23) {
            bound = 10L + random.nextInt(20);
        }
        long bytes = queueId == 17 && model.exactBytes ? Simulation.MESSAGE_BYTES * (5L + random.nextInt(20)) : 0;
        OverflowPolicy policy = queueId == 12 || queueId == 21 || queueId == 23
                ? OverflowPolicy.DROP_OLDEST
                : queueId == 13 ? OverflowPolicy.DEAD_LETTER : OverflowPolicy.REJECT;
        boolean priority = queueId == 24 && random.nextInt(5) > 1;
        boolean ordered = model.version >= 2
                        && !priority
                        && List.of(10L, 14L, 16L, 20L, 24L).contains(queueId)
                ? random.nextBoolean()
                : queueId == 14 || queueId == 16 || queueId == 18;
        long ttlMs = s.ttlsMs.getOrDefault(queueId, 0L);
        long delayMs = queueId != 15 ? 0 : model.version < 2 ? random.nextInt(3) * 50L : s.delayMs;
        DedupeScope scope = random.nextInt(3) > 0 ? DedupeScope.QUEUE : DedupeScope.KEY;
        return QueueOptions.DEFAULT
                .with(QueueOption.MAX_MESSAGES, (long) bound)
                .with(QueueOption.MAX_BYTES, (long) bytes)
                .with(QueueOption.OVERFLOW, policy)
                .with(QueueOption.MAX_DELIVERIES, (long) (1 + random.nextInt(4)))
                .with(QueueOption.TTL_MS, (long) ttlMs)
                .with(QueueOption.ORDER_BY_KEY, ordered)
                .with(QueueOption.REDELIVERY_DELAY_MS, (long) (random.nextInt(3) * 40L))
                .with(QueueOption.MAX_REDELIVERY_DELAY_MS, 100L)
                .with(QueueOption.DELAY_MS, delayMs)
                .with(QueueOption.DEDUPE_HEADER, queueId == 19 ? Messages.HEADER : "")
                .with(QueueOption.DEDUPE_WINDOW_MS, 200L)
                .with(QueueOption.DEDUPE_SCOPE, queueId == 19 ? scope : DedupeScope.QUEUE)
                .with(QueueOption.FAIR_BY, queueId == 23 ? FAIR_BY[random.nextInt(FAIR_BY.length)] : "")
                .with(QueueOption.PRIORITY, priority)
                .with(QueueOption.PRIORITY_AGE_MS, 10L + random.nextInt(50))
                .with(QueueOption.ACK_TIMEOUT_MS, (long) (random.nextInt(3) * 150L));
    }

    Action redefine() {
        return define(pick(model.queues.keySet(), random));
    }

    Action open() {
        ClientKey client = client(100, 4);
        String name = "p" + random.nextInt(5);
        String key = random.nextInt(8) == 0 ? "other" : "key";
        String deletedKey = random.nextInt(8) == 0 ? "key" : "";
        Action action = new Action(new OpenProducerCommand(name, key, deletedKey)
                .from(Simulation.TENANT, Simulation.GROUP, client.origin(), client.sender()));
        boolean[] answered = new boolean[1];
        action.effect = (origin, effect) -> {
            if (effect instanceof ShardEvent.ProducerOpened opened) {
                answered[0] = true;
                opened(name, List.of(key, deletedKey), client, opened);
            } else if (effect instanceof ShardEvent.ProducerOwned owned) {
                answered[0] = true;
                assertThat(owned.keyName())
                        .isEqualTo(model.producers.get(name).keyName)
                        .isNotIn(key, deletedKey);
            } else if (effect instanceof ShardEvent.Failed failed) {
                answered[0] = true;
                assertThat(failed.code()).isEqualTo(ErrorCode.ALREADY_EXISTS);
            } else {
                assertThat(effect).isInstanceOf(ShardEvent.ProducerFenced.class);
            }
        };
        action.after = () -> assertThat(answered[0]).isTrue();
        return action;
    }

    /** @param keys of the client, and one that it says is deleted */
    private void opened(String name, List<String> keys, ClientKey client, ShardEvent.ProducerOpened opened) {
        ModelProducer producer = model.producers.computeIfAbsent(name, n -> new ModelProducer());
        boolean expired = producer.lastUsedMs + s.limits.producerExpiryMs() <= model.nowMs;
        boolean mayBeGone = producer.owner == null && (expired || producer.lastSequence == 0);
        if (opened.lastSequence() == 0 && mayBeGone) {
            producer.lastSequence = 0;
            producer.rejected.clear();
            producer.keyName = null;
        }
        assertThat(producer.keyName == null || keys.contains(producer.keyName))
                .as("key of %s", name)
                .isTrue();
        producer.keyName = keys.get(0);
        assertThat(opened.lastSequence()).isEqualTo(producer.lastSequence);
        if (client.equals(producer.owner)) {
            assertThat(opened.epoch()).isEqualTo(producer.epoch);
        } else {
            assertThat(opened.epoch()).isGreaterThan(producer.epoch);
        }
        producer.owner = client;
        producer.epoch = opened.epoch();
        producer.lastUsedMs = model.nowMs;
    }

    Action close() {
        ModelProducer producer = pick(model.producers.values(), random);
        ClientKey owner = producer.owner == null ? client(100, 4) : producer.owner;
        Action action = new Action(new CloseProducerCommand(false)
                .from(Simulation.TENANT, Simulation.GROUP, owner.origin(), owner.sender()));
        action.before = () -> {
            for (ModelProducer any : model.producers.values()) {
                if (owner.equals(any.owner)) {
                    any.owner = null;
                    any.lastUsedMs = model.nowMs;
                }
            }
        };
        action.effect = (origin, effect) -> assertThat(effect).isEqualTo(new ShardEvent.ProducerLeft(owner.sender()));
        return action;
    }

    Action publish() {
        ModelProducer producer = pick(model.producers.values(), random);
        ClientKey client = producer.owner == null ? client(100, 4) : producer.owner;
        long again = random.nextInt(4) == 0 ? random.nextInt(6) : 0;
        long first = Math.max(1, producer.lastSequence + 1 - again);
        first += random.nextInt(30) == 0 ? 2 : 0;
        int epoch = random.nextInt(30) == 0 ? producer.epoch - 1 : producer.epoch;
        ModelAcks acks = new PullActions(s).acks();
        boolean atomic = !acks.all.isEmpty() || random.nextInt(4) == 0;
        List<Part> parts = new ArrayList<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            long queueId = QUEUES[random.nextInt(QUEUES.length)];
            parts.add(new Part(queueId, specs(queueId)));
        }
        return publish(producer, client, epoch, first, new Model.Publish(atomic, parts, acks));
    }

    private List<Messages.Spec> specs(long queueId) {
        List<Messages.Spec> specs = new ArrayList<>();
        // Not where there are dead letters: the model does not know the place of what was delayed among them.
        boolean timed = queueId == 11 || queueId == 15;
        for (int i = random.nextInt(12); i >= 0; i--) {
            boolean named = queueId == 19 || queueId == 23 || queueId == 30;
            String header = named && random.nextInt(5) > 0 ? "h" + random.nextInt(30) : "";
            boolean keyed = List.of(10L, 14L, 16L, 18L, 19L, 23L, 24L).contains(queueId) || queueId >= 30;
            String key = keyed && random.nextInt(5) > 0 ? "k" + random.nextInt(4) : "";
            long ttlMs = queueId == 15 && random.nextInt(3) == 0 ? 1 + random.nextInt(200) : 0;
            long delayMs = timed && random.nextInt(4) == 0 ? 1 + random.nextInt(400) : 0;
            int body = model.exactBytes ? 8 : 8 + random.nextInt(random.nextBoolean() ? 60 : 6000);
            Messages.Spec spec = new Messages.Spec(s.nextId++, key, ttlMs, delayMs, body)
                    .withHeader(header)
                    .withPriority(queueId == 24 ? random.nextInt(11) - 1 : -1);
            int rest = model.exactBytes ? Simulation.MESSAGE_BYTES - spec.sizeBytes() : 0;
            specs.add(spec.withBody(body + rest));
        }
        return specs;
    }

    private Action publish(ModelProducer producer, ClientKey client, int epoch, long first, Model.Publish publish) {
        List<Section> sections = new ArrayList<>();
        List<Messages.Spec> all = new ArrayList<>();
        for (Part part : publish.parts()) {
            int bytes = part.specs().stream().mapToInt(Messages.Spec::sizeBytes).sum();
            int flags = part.specs().stream().mapToInt(Messages.Spec::flags).reduce(0, (a, b) -> a | b);
            sections.add(new Section(part.queueId(), part.specs().size(), bytes, flags));
            all.addAll(part.specs());
        }
        ByteBuffer messages = Messages.encode(all);
        Action action =
                new Action(new PublishCommand(epoch, first, publish.atomic(), sections, publish.acks().all, messages)
                        .from(Simulation.TENANT, Simulation.GROUP, client.origin(), client.sender()));
        Map<Long, ErrorCode> expected = new TreeMap<>();
        expectOutcomes(action, expected);
        publish.acks().expectIn(action);
        action.before = () -> expected.putAll(model.publish(owned(client, producer), epoch, client, first, publish));
        return action;
    }

    /** The producer that the client owns when the command is applied, or the one it meant. */
    private ModelProducer owned(ClientKey client, ModelProducer meant) {
        return model.producers.values().stream()
                .filter(producer -> client.equals(producer.owner))
                .findFirst()
                .orElse(meant);
    }

    private void expectOutcomes(Action action, Map<Long, ErrorCode> expected) {
        TreeMap<Long, ErrorCode> outcomes = new TreeMap<>();
        action.effect = (origin, effect) -> {
            long first;
            long last;
            ErrorCode code = null;
            if (effect instanceof ShardEvent.Rejected rejected) {
                first = rejected.firstSequence();
                last = rejected.lastSequence();
                code = rejected.code();
            } else if (effect instanceof ShardEvent.Failed || effect instanceof ShardEvent.ProducerFenced) {
                // No word about the sequences: the producer is not open under this connection.
                assertThat(expected.values()).containsOnly(ErrorCode.NOT_FOUND);
                outcomes.putAll(expected);
                return;
            } else {
                ShardEvent.Confirmed confirmed = (ShardEvent.Confirmed) effect;
                first = confirmed.firstSequence();
                last = confirmed.lastSequence();
            }
            for (long sequence = first; sequence <= last; sequence++) {
                assertThat(outcomes).doesNotContainKey(sequence);
                outcomes.put(sequence, code);
            }
        };
        action.after = () -> {
            // What is no longer known is said to be so, the oldest first, and is never guessed.
            while (s.forgetful() && !outcomes.isEmpty() && outcomes.firstEntry().getValue() == ErrorCode.INTERNAL) {
                expected.remove(outcomes.pollFirstEntry().getKey());
            }
            assertThat(outcomes).isEqualTo(expected);
        };
    }

    Action skip() {
        ModelProducer producer = pick(model.producers.values(), random);
        ClientKey client = producer.owner == null ? client(100, 4) : producer.owner;
        int epoch = producer.epoch;
        long first = Math.max(1, producer.lastSequence + 1 - random.nextInt(2));
        long last = first + random.nextInt(3);
        Action action = new Action(new SkipSequencesCommand(epoch, first, last, ErrorCode.THROTTLED, "slow down")
                .from(Simulation.TENANT, Simulation.GROUP, client.origin(), client.sender()));
        Map<Long, ErrorCode> expected = new TreeMap<>();
        expectOutcomes(action, expected);
        action.before = () -> expected.putAll(model.skip(owned(client, producer), epoch, client, first, last));
        return action;
    }

    Action tick() {
        Action action = new Action(new TickCommand().forShard());
        action.effect = (origin, effect) -> {
            if (effect instanceof ShardEvent.AckOverdue overdue) {
                ModelConsumer late = model.consumers.get(new ClientKey(origin, overdue.sender()));
                assertThat(overdue.tag()).isEqualTo(late.out.firstKey());
                assertThat(overdue.timeoutMs()).isEqualTo(late.queue.options.get(QueueOption.ACK_TIMEOUT_MS));
                return;
            }
            ShardEvent.ConsumerClosed closed = (ShardEvent.ConsumerClosed) effect;
            ModelConsumer consumer = model.consumers.get(new ClientKey(origin, closed.sender()));
            assertThat(consumer.detachedUntilMs).isLessThanOrEqualTo(model.nowMs);
            model.giveUp(consumer);
        };
        return action;
    }

    Action settle() {
        List<ModelConsumer> busy =
                model.consumers.values().stream().filter(c -> !c.out.isEmpty()).toList();
        if (busy.isEmpty()) {
            return tick();
        }
        ModelConsumer consumer = pick(busy, random);
        List<Settlement> settlements = new ArrayList<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            long first = random.nextBoolean() ? consumer.out.firstKey() : pick(consumer.out.keySet(), random);
            long last = first + random.nextInt(10);
            Outcome outcome = random.nextInt(3) > 0 ? Outcome.ACK : Outcome.values()[random.nextInt(4)];
            settlements.add(new Settlement(outcome, random.nextInt(4) * 30L - 30, first, last));
        }
        long sequence = consumer.settledFrames + (random.nextInt(20) == 0 ? random.nextInt(3) : 1);
        return settle(consumer, consumer.client, consumer.epoch, sequence, settlements);
    }

    /** Acks everything that the consumer has. */
    Action ackAll(ModelConsumer consumer) {
        List<Settlement> all = List.of(new Settlement(Outcome.ACK, 0, 1, consumer.nextTag));
        return settle(consumer, consumer.client, consumer.epoch, consumer.settledFrames + 1, all);
    }

    private Action settle(
            ModelConsumer consumer, ClientKey client, int epoch, long sequence, List<Settlement> settlements) {
        Map<Integer, FailureReason> reasons = model.reasons(settlements.size());
        FailureReasons logged = FailureReasons.of(reasons, settlements.size());
        Action action = new Action(new SettleCommand(epoch, sequence, 1, settlements, null, TimeoutState.NONE, logged)
                .from(Simulation.TENANT, Simulation.GROUP, client.origin(), client.sender()));
        action.before = () -> {
            if (model.consumers.get(client) == consumer && consumer.epoch == epoch) {
                model.settle(consumer, sequence, settlements, reasons);
            }
        };
        action.effect = (origin, effect) -> {
            if (effect instanceof Effect.Settled settled) {
                assertThat(settled.settledFrames()).isEqualTo(consumer.settledFrames);
            } else {
                assertThat(effect).isInstanceOf(ShardEvent.Failed.class);
            }
        };
        return action;
    }
}
