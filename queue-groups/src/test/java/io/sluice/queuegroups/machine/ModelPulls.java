package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.ShardEvent.Received;
import io.sluice.queuegroups.api.command.FailureReason;
import io.sluice.queuegroups.api.command.PublishCommand.Ack;
import io.sluice.queuegroups.api.command.ReceiveCommand.Request;
import io.sluice.queuegroups.api.command.SettleCommand.Outcome;
import io.sluice.queuegroups.api.command.SettleCommand.Settlement;
import io.sluice.queuegroups.api.command.SettleReceiptsCommand;
import io.sluice.queuegroups.machine.ModelQueue.Message;
import io.sluice.queuegroups.machine.ModelQueue.ModelConsumer;
import io.sluice.queuegroups.machine.context.ClientKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Pull receives of one queue as one would write them without care for cost. */
final class ModelPulls {
    private final Model model;
    private final Map<Long, Long> lastNumbers = new HashMap<>();
    final Map<ClientKey, Pull> all = new LinkedHashMap<>();
    /** Has what was given to them. */
    final ModelConsumer holder;

    final ModelQueue queue;
    /** What was given to them so far, by position. */
    final TreeMap<Long, Given> given = new TreeMap<>();

    /** @param position as the model counts: another one once the message has been in another queue */
    record Given(long tag, Message message, long position) {}

    /** One request. */
    static final class Pull {
        final Request request;
        final long untilMs;
        final TreeMap<Long, Message> given = new TreeMap<>();
        boolean waits = true;
        boolean paused;
        /** Whether it was answered, and nothing is settled of that. */
        boolean repeatable;
        /** The tags of answers that it must still be told, beside that to its first request. */
        final ArrayDeque<List<Long>> owed = new ArrayDeque<>();

        Pull(Request request, long untilMs) {
            this.request = request;
            this.untilMs = untilMs;
        }
    }

    ModelPulls(Model model, ModelQueue queue) {
        this.model = model;
        this.queue = queue;
        this.holder = new ModelConsumer(queue, new ClientKey(0, 0), 0);
    }

    String subscriptionName() {
        return queue.subscription == null ? "" : queue.subscription.name();
    }

    long subscriptionId() {
        return queue.id < TopicActions.FIRST_BOUNDED ? 0 : subscriptionId(subscriptionName());
    }

    /** Declared subscriptions get the first ids, after that of their line; 0 for others. */
    static long subscriptionId(String name) {
        return name.equals("a") ? 2 : name.equals("b") ? 3 : 0;
    }

    boolean anyWaits() {
        return all.values().stream().anyMatch(pull -> pull.waits && !pull.paused);
    }

    void ask(ClientKey client, Request request) {
        Pull known = all.get(client);
        if (request.maxMessages() == 0) {
            cancel(client, request);
        } else if (known != null && known.repeatable) {
            known.owed.add(List.copyOf(known.given.keySet()));
        } else if (lastNumbers.getOrDefault(client.origin(), 0L) < client.sender()) {
            lastNumbers.put(client.origin(), client.sender());
            all.put(client, new Pull(request, model.nowMs + request.waitMs()));
        } else if (known == null || !known.waits) {
            over(client, request).owed.add(List.of());
        } else {
            known.paused = false;
        }
    }

    private Pull over(ClientKey client, Request request) {
        Pull pull = all.computeIfAbsent(client, key -> new Pull(request, 0));
        pull.waits = false;
        return pull;
    }

    void setPaused(int node, boolean paused) {
        all.forEach((client, pull) -> {
            if (Origin.unpack(client.origin()).node() == node) {
                pull.paused = paused;
            }
        });
    }

    private void cancel(ClientKey client, Request request) {
        lastNumbers.merge(client.origin(), client.sender(), Math::max);
        Pull pull = over(client, request);
        pull.owed.add(List.of());
        if (pull.repeatable) {
            pull.repeatable = false;
            model.settle(holder, new Settlement(Outcome.RELEASE, 0, pull.given.firstKey(), pull.given.lastKey()));
        }
    }

    void deliver(ClientKey client, Effect.Deliver deliver, List<Long> ids) {
        List<Message> messages = ids.stream()
                .map((queue.subscription == null ? model.messages : queue.copies)::get)
                .toList();
        Pull pull = all.get(client);
        assertThat(pull).as("pull receive of %s", deliver).isNotNull();
        for (int i = 0; i < messages.size(); i++) {
            long tag = deliver.firstTag() + i;
            if (tag < holder.nextTag) {
                assertThat(pull.given.get(tag)).as("repeated %s", tag).isSameAs(messages.get(i));
            } else {
                give(pull, tag, messages.get(i), deliver.deliveryCount());
            }
        }
    }

    private void give(Pull pull, long tag, Message message, int deliveryCount) {
        assertThat(pull.waits && !pull.paused).isTrue();
        // A subscription may have had to wait for its turn.
        assertThat(pull.untilMs >= model.nowMs || queue.subscription != null)
                .as("within the wait")
                .isTrue();
        assertThat(pull.given.size()).isLessThan(pull.request.maxMessages());
        assertThat(!model.exactBytes || pull.given.size() * Simulation.MESSAGE_BYTES < pull.request.maxBytes())
                .as("bytes of an answer")
                .isTrue();
        assertThat(holder.out
                        .headMap(pull.given.isEmpty() ? tag : pull.given.firstKey())
                        .values())
                .as("others of the key of %s", message)
                .noneMatch(other -> !message.key.isEmpty() && other.key.equals(message.key));
        if (model.version >= 2 && pull.given.isEmpty()) {
            // The first tag of an answer follows the clock.
            holder.nextTag = Math.max(holder.nextTag, tag);
        }
        assertThat(tag).isEqualTo(holder.nextTag);
        model.checkMayBeGiven(message, holder);
        model.checkOut(message, holder, deliveryCount);
        message.alone = false;
        pull.given.put(tag, message);
    }

    void received(ClientKey client, Received received) {
        Pull pull = all.get(client);
        assertThat(pull).as("pull receive of %s", received).isNotNull();
        assertThat(received.subscriptionId()).isEqualTo(subscriptionId());
        List<Long> tags = new ArrayList<>();
        for (Received.Part part : received.parts()) {
            assertThat(part.firstDeliveredMs()).isPositive().isLessThanOrEqualTo(model.nowMs);
            for (int i = 0; i < part.count(); i++) {
                tags.add(part.firstTag() + i);
                Message message = pull.given.get(part.firstTag() + i);
                given.put(part.firstPosition() + i, new Given(part.firstTag() + i, message, message.position));
            }
        }
        if (!pull.owed.isEmpty()) {
            assertThat(tags).isEqualTo(pull.owed.remove());
            return;
        }
        assertThat(pull.waits).as("%s is owed an answer", client).isTrue();
        assertThat(tags).isEqualTo(List.copyOf(pull.given.keySet()));
        assertThat(tags.isEmpty() && pull.untilMs > model.nowMs)
                .as("nothing before its wait is over")
                .isFalse();
        pull.waits = false;
        pull.repeatable = !tags.isEmpty();
    }

    boolean canAck(Ack ack) {
        Given late = given.get(ack.position());
        return holder.out.containsKey(ack.tag()) || late != null && waits(late);
    }

    boolean ack(Ack ack) {
        return settle(new SettleReceiptsCommand.Settlement(
                ack.queueId(), ack.subscriptionId(), ack.tag(), ack.position(), SettleReceiptsCommand.Action.ACK, 0));
    }

    /** Answers whether the message was leased, or waits for its next receiver. */
    boolean settle(SettleReceiptsCommand.Settlement s) {
        return settle(s, null);
    }

    boolean settle(SettleReceiptsCommand.Settlement s, @Nullable FailureReason reason) {
        boolean held = holder.out.containsKey(s.tag());
        proven(s.tag());
        if (s.action().outcome() != null) {
            model.settle(holder, new Settlement(s.action().outcome(), s.delayMs(), s.tag(), s.tag()), reason);
        }
        return held || settleLate(s);
    }

    private boolean settleLate(SettleReceiptsCommand.Settlement s) {
        Given late = given.get(s.position());
        boolean delays = s.action() == SettleReceiptsCommand.Action.EXTEND
                || s.action() == SettleReceiptsCommand.Action.REQUEUE && s.delayMs() >= 0;
        if (late == null || !delays && s.action() != SettleReceiptsCommand.Action.ACK || !waits(late)) {
            return false;
        }
        if (delays) {
            late.message.notBeforeMs = model.nowMs + s.delayMs();
        } else {
            late.message.gone = true;
            queue.idle.remove(late.position);
        }
        return true;
    }

    private boolean waits(Given late) {
        Message message = late.message;
        return queue.idle.get(late.position) == message
                && message.key.isEmpty()
                && !message.dead
                && message.expiryMs > model.nowMs;
    }

    /** The lease of these messages is over, if they are still out. */
    void end(long firstTag, long lastTag) {
        proven(firstTag);
        model.settle(holder, new Settlement(Outcome.REQUEUE, -1, firstTag, lastTag));
    }

    private void proven(long tag) {
        all.values().stream().filter(pull -> pull.given.containsKey(tag)).forEach(pull -> pull.repeatable = false);
    }

    /** Drops what clients have. */
    void purge() {
        for (long tag : List.copyOf(holder.out.keySet())) {
            proven(tag);
            model.settle(holder, new Settlement(Outcome.ACK, 0, tag, tag));
        }
    }

    void lose(Predicate<ClientKey> lost) {
        all.entrySet().removeIf(entry -> lost.test(entry.getKey()) && !entry.getValue().repeatable);
        lastNumbers.keySet().removeIf(origin -> lost.test(new ClientKey(origin, 0)));
    }
}
