package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.AttachConsumerCommand;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.DetachConsumerCommand;
import io.sluice.queuegroups.api.command.GatewayLostCommand;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.api.command.PurgeQueueCommand;
import io.sluice.queuegroups.api.command.RelocateCommand;
import io.sluice.queuegroups.api.command.SetPrefetchCommand;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.api.command.UnsubscribeCommand;
import io.sluice.queuegroups.machine.ModelQueue.ModelConsumer;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.store.LiveRun;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Makes random commands about consumers, queues and storage for a {@link Simulation}. */
final class ConsumerActions {

    private final Simulation s;
    private final Random random;
    private final Model model;

    ConsumerActions(Simulation simulation) {
        this.s = simulation;
        this.random = simulation.random;
        this.model = simulation.model;
    }

    private ClientKey client() {
        return new ClientKey(new Origin(1 + random.nextInt(2), 1, 0).pack(), 1 + random.nextInt(12));
    }

    private ModelConsumer anyConsumer() {
        List<ModelConsumer> all = List.copyOf(model.consumers.values());
        return all.isEmpty() ? null : all.get(random.nextInt(all.size()));
    }

    private ModelQueue anyQueue() {
        List<ModelQueue> all = List.copyOf(model.queues.values());
        return all.get(random.nextInt(all.size()));
    }

    Action subscribe() {
        return subscribe(
                client(),
                anyQueue().id,
                random.nextInt(20),
                model.exactBytes ? (1 + random.nextInt(20)) * 60L : Long.MAX_VALUE);
    }

    Action subscribe(ClientKey client, long queueId, int prefetchCount, long prefetchBytes) {
        boolean resumable = client.sender() % 3 != 0 || !FormatFeature.UNRESUMABLE_CONSUMERS.isIn(model.version);
        Action action = new Action(
                new SubscribeCommand(queueId, prefetchCount, prefetchBytes, SubscriptionSpec.NONE, "", resumable)
                        .from(Simulation.TENANT, Simulation.GROUP, client.origin(), client.sender()));
        boolean[] answered = new boolean[1];
        action.effect = (origin, effect) -> {
            ModelConsumer known = model.consumers.get(client);
            answered[0] = true;
            if (effect instanceof ShardEvent.Subscribed subscribed) {
                assertThat(known == null || known.epoch == subscribed.epoch()).isTrue();
                model.subscribe(client, model.queues.get(queueId), prefetchCount, prefetchBytes, subscribed.epoch());
                if (known == null) {
                    model.consumers.get(client).resumable = resumable;
                }
            } else {
                boolean elsewhere = known != null && known.queue.id != queueId && model.queues.containsKey(queueId);
                assertThat(((ShardEvent.Failed) effect).code())
                        .isEqualTo(elsewhere ? ErrorCode.ALREADY_EXISTS : ErrorCode.NOT_FOUND);
            }
        };
        action.after = () -> assertThat(answered[0]).isTrue();
        return action;
    }

    Action unsubscribe() {
        ModelConsumer consumer = anyConsumer();
        ClientKey client = consumer == null ? client() : consumer.client;
        Action action = new Action(
                new UnsubscribeCommand().from(Simulation.TENANT, Simulation.GROUP, client.origin(), client.sender()));
        boolean[] existed = new boolean[1];
        action.before = () -> {
            ModelConsumer now = model.consumers.get(client);
            existed[0] = now != null;
            if (now != null) {
                model.remove(now);
            }
        };
        action.effect = (origin, effect) ->
                assertThat(effect).isInstanceOf(existed[0] ? ShardEvent.ConsumerClosed.class : ShardEvent.Failed.class);
        return action;
    }

    Action setPrefetch() {
        ModelConsumer consumer = anyConsumer();
        ClientKey client = consumer == null ? client() : consumer.client;
        int count = random.nextInt(30);
        long bytes = model.exactBytes ? 64L * random.nextInt(30) : Long.MAX_VALUE;
        Action action = new Action(new SetPrefetchCommand(count, bytes)
                .from(Simulation.TENANT, Simulation.GROUP, client.origin(), client.sender()));
        action.before = () -> {
            ModelConsumer now = model.consumers.get(client);
            if (now != null) {
                now.prefetchCount = count;
                now.prefetchBytes = bytes;
            }
        };
        action.effect = (origin, effect) ->
                assertThat(effect).isInstanceOfAny(ShardEvent.Failed.class, ShardEvent.ConsumerState.class);
        return action;
    }

    Action detach() {
        ModelConsumer consumer = anyConsumer();
        ClientKey client = consumer == null ? client() : consumer.client;
        long graceMs = random.nextInt(4) * 50L;
        long suspectTag = consumer == null || random.nextInt(4) == 0 ? 0 : consumer.nextTag - random.nextInt(2);
        Action action = new Action(new DetachConsumerCommand(graceMs, suspectTag)
                .from(Simulation.TENANT, Simulation.GROUP, client.origin(), client.sender()));
        action.before = () -> {
            ModelConsumer now = model.consumers.get(client);
            if (now != null) {
                now.suspectTag = suspectTag;
                now.detachedUntilMs = model.nowMs + graceMs;
            }
            if (now != null && graceMs == 0) {
                model.giveUp(now);
            }
        };
        action.effect = (origin, effect) -> assertThat(effect)
                .isInstanceOfAny(
                        ShardEvent.Failed.class, ShardEvent.ConsumerState.class, ShardEvent.ConsumerClosed.class);
        return action;
    }

    Action attach() {
        ModelConsumer consumer = anyConsumer();
        ClientKey older = consumer == null ? client() : consumer.client;
        ClientKey client = client();
        long lastTag = consumer == null ? 0 : Math.max(0, consumer.nextTag - 1 - random.nextInt(5));
        Action action = new Action(new AttachConsumerCommand(older.origin(), older.sender(), lastTag)
                .from(Simulation.TENANT, Simulation.GROUP, client.origin(), client.sender()));
        List<Long> unreceived = new ArrayList<>();
        action.after = () -> assertThat(model.resent).isEqualTo(unreceived);
        action.effect = (origin, effect) -> {
            if (effect instanceof ShardEvent.Subscribed subscribed) {
                ModelConsumer now = model.consumers.remove(older);
                if (now == null) {
                    // The client has a consumer already and is told so again.
                    ModelConsumer own = model.consumers.get(client);
                    assertThat(subscribed.epoch()).isEqualTo(own.epoch);
                    unreceived.addAll(own.out.tailMap(lastTag, false).keySet());
                    return;
                }
                unreceived.addAll(now.out.tailMap(lastTag, false).keySet());
                now.client = client;
                assertThat(subscribed.epoch()).isGreaterThan(now.epoch);
                now.epoch = subscribed.epoch();
                now.settledFrames = 0;
                now.detachedUntilMs = Long.MAX_VALUE;
                now.suspectTag = 0;
                model.consumers.put(client, now);
            } else {
                assertThat(effect).isInstanceOfAny(ShardEvent.Failed.class, ShardEvent.ConsumerClosed.class);
            }
        };
        return action;
    }

    Action gatewayLost() {
        int node = 1 + random.nextInt(2);
        long graceMs = random.nextInt(4) * 50L;
        Action action = new Action(new GatewayLostCommand(node, 1, graceMs).forShard());
        action.before =
                () -> model.lose(client -> Origin.unpack(client.origin()).node() == node, graceMs);
        return action;
    }

    Action purge() {
        ModelQueue queue = anyQueue();
        boolean anew = s.random.nextBoolean();
        Action action = new Action(new PurgeQueueCommand(s.controlIndex() + 10, queue.id, anew)
                .forGroup(Simulation.TENANT, Simulation.GROUP));
        action.before = () -> {
            if (model.queues.get(queue.id) == queue) {
                model.purge(queue);
                if (anew) {
                    queue.pulls.purge();
                    queue.repeats.clear();
                }
            }
        };
        action.effect = (origin, effect) -> assertThat(effect).isInstanceOf(ShardEvent.Failed.class);
        return action;
    }

    Action deleteQueue() {
        ModelQueue queue = anyQueue();
        Action action = new Action(
                new DeleteQueueCommand(s.controlIndex() + 100, queue.id).forGroup(Simulation.TENANT, Simulation.GROUP));
        action.before = () -> {
            if (model.queues.get(queue.id) == queue) {
                model.delete(queue);
            }
        };
        action.effect = (origin, effect) ->
                assertThat(effect).isInstanceOfAny(ShardEvent.ConsumerClosed.class, ShardEvent.Failed.class);
        return action;
    }

    /** Appends what is alive in some older entries again; by the time it is applied some of it may be dead. */
    Action relocate() {
        long last = Math.max(1, s.index - random.nextInt(10));
        List<LiveRun> live = Harness.found(
                s.machine.groups().liveRuns(Math.max(1, last - random.nextInt(40)), last, 1 + random.nextInt(3000)));
        if (live.isEmpty()) {
            return new Actions(s).tick();
        }
        long queueId = live.get(random.nextInt(live.size())).queueId();
        List<MessageRange> moves = live.stream()
                .filter(run -> run.queueId() == queueId)
                .map(run -> new MessageRange(run.index(), run.firstOrdinal(), run.count()))
                .toList();
        Action action = new Action(new RelocateCommand(queueId, moves, Messages.read(s.bodies, moves))
                .forGroup(Simulation.TENANT, Simulation.GROUP));
        action.relocatedQueueId = queueId;
        return action;
    }

    /** A command cut short: it must be refused and change nothing. */
    Action malformed(ShardCommand command) {
        int size = command.head().remaining();
        ByteBuffer head = command.head().duplicate();
        if (size == 0) {
            return new Actions(s).tick();
        }
        head.limit(head.position() + random.nextInt(size));
        ShardCommand cut = new ShardCommand(
                command.type(),
                command.layout(),
                command.flags(),
                command.tenantId(),
                command.groupId(),
                command.origin(),
                command.sender(),
                head,
                ByteBuffer.allocate(0));
        Action action = new Action(cut);
        long[] hash = new long[1];
        action.effect = (origin, effect) ->
                assertThat(effect).isInstanceOfAny(ShardEvent.Failed.class, ShardEvent.Rejected.class);
        action.before = () -> hash[0] = s.machine.stateHash();
        action.after = () -> assertThat(s.machine.stateHash()).isEqualTo(hash[0]);
        return action;
    }
}
