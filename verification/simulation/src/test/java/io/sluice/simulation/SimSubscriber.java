package io.sluice.simulation;

import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.protocol.frame.Ack;
import io.sluice.protocol.frame.ConsumerClosed;
import io.sluice.protocol.frame.Deliver;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.Nack;
import io.sluice.protocol.frame.Ranges;
import io.sluice.protocol.frame.ResumeConsumer;
import io.sluice.protocol.frame.Settled;
import io.sluice.protocol.frame.Subscribe;
import io.sluice.protocol.frame.Subscribed;
import io.sluice.simulation.History.Holder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/** A consumer on the wire: it subscribes, resumes after a lost connection where it can, and repeats settlements. */
final class SimSubscriber implements SimClient.Use {
    /** Of its queue and subscription. */
    final String name;

    final SimClient client;
    private final Cluster cluster;
    private final String queue;
    private final SubscriptionSpec subscription;
    private final Consumer<Delivery> handler;
    /** Settlements that are not known to be applied. */
    private final ArrayDeque<Settlement> unsettled = new ArrayDeque<>();

    private long earlierFrames;
    private long settledFrames;
    private Holder holder;
    private int generation;
    private int handle;
    private long consumerId;
    private long lastTag;
    private int request;
    private boolean resuming;
    private int resumedCount;
    private boolean subscribed;

    private record Settlement(long tag, Nack.Outcome outcome, long delayMs) {}

    SimSubscriber(SimClient client, String queue, SubscriptionSpec subscription, Consumer<Delivery> handler) {
        this.name = client.group.tenant + "/" + queue + "/" + subscription.name();
        this.client = client;
        this.cluster = client.cluster;
        this.queue = queue;
        this.subscription = subscription;
        this.handler = handler;
        this.holder = cluster.history.holder(client.group.tenant, queue);
        client.add(this);
        cluster.subscribers.add(this);
    }

    /** How often a connection took over what an earlier one held. */
    int resumedCount() {
        return resumedCount;
    }

    /** The next connection does not resume this consumer, so only the shard can return its unacked messages. */
    void abandon() {
        consumerId = 0;
        holder.disturb();
    }

    boolean hasSubscribed() {
        return subscribed;
    }

    Holder holder() {
        return holder;
    }

    /** Rises with each new consumer, and stays when one is resumed. */
    int generation() {
        return generation;
    }

    /** 0 while it is not open. */
    int handle() {
        return handle;
    }

    /** Settlements of this generation that were applied when the frame was given out. */
    long appliedBefore(Deliver frame) {
        return earlierFrames + frame.settledFrames();
    }

    /** Settlements of this generation. */
    long settlementCount() {
        return earlierFrames + settledFrames + unsettled.size();
    }

    @Override
    public void connected() {
        handle = 0;
        request = client.nextRequest();
        resuming = consumerId != 0;
        String address = client.group.name + "/" + queue;
        if (resuming) {
            int repeatedFrames = unsettled.stream().anyMatch(each -> each.outcome != null) ? unsettled.size() : 0;
            client.send(new ResumeConsumer(request, consumerId, lastTag, 10, 0, address, repeatedFrames));
            return;
        }
        holder.disturb();
        holder = cluster.history.holder(client.group.tenant, queue);
        generation++;
        lastTag = 0;
        unsettled.clear();
        earlierFrames = 0;
        settledFrames = 0;
        client.send(new Subscribe(request, 1 + cluster.world.random.nextInt(10), 0, address, subscription));
    }

    @Override
    public void received(Frame frame) {
        if (frame instanceof Subscribed answer && answer.requestId() == request) {
            opened(answer);
        } else if (frame instanceof Failure failure && failure.requestId() == request
                || frame instanceof ConsumerClosed closed && closed.handle() == handle && handle != 0) {

            if (frame instanceof Failure refused && resuming) {
                notResumed(refused);
            } else {
                again(frame);
            }
        } else if (frame instanceof Deliver deliver && deliver.handle() == handle) {
            delivered(deliver);
        } else if (frame instanceof Settled settled && settled.handle() == handle) {
            while (settledFrames < settled.frames() && !unsettled.isEmpty()) {
                unsettled.removeFirst();
                settledFrames++;
            }
        }
    }

    private void notResumed(Failure refused) {
        if (refused.code().retryable()) {
            client.later(this::connected);
        } else {
            if (!holder.mayLose()) {
                cluster.world.violation("a consumer of " + queue + " came back in time and was refused: " + refused);
            }
            again(refused);
        }
    }

    private void again(Frame reason) {
        if (consumerId != 0) {
            cluster.world.note("a consumer of " + name + " ends: " + reason);
        }
        handle = 0;
        consumerId = 0;
        holder.disturb();
        client.later(this::connected);
    }

    private void opened(Subscribed answer) {
        subscribed = true;
        handle = answer.handle();
        consumerId = answer.consumerId();
        earlierFrames += settledFrames;
        settledFrames = 0;
        holder.back();
        if (resuming) {
            resumedCount++;
            unsettled.forEach(this::send);
        }
    }

    private void delivered(Deliver deliver) {
        cluster.pauses.progress(name);
        int position = 0;
        for (long tag = deliver.firstTag(); tag < deliver.firstTag() + deliver.count(); tag++) {
            String key = MessageFormat.key(deliver.messages(), position);
            String body = new String(MessageReader.body(deliver.messages(), position), StandardCharsets.UTF_8);
            position += MessageFormat.sizeBytes(deliver.messages(), position);
            if (tag <= lastTag) {
                cluster.world.violation("tag " + tag + " after " + lastTag + " at a consumer of " + queue);
            }
            lastTag = tag;
            handler.accept(new Delivery(this, generation, tag, deliver, key, body));
        }
    }

    void settle(long tag, Nack.Outcome outcome, long delayMs) {
        Settlement settlement = new Settlement(tag, outcome, delayMs);
        unsettled.addLast(settlement);
        if (handle != 0) {
            send(settlement);
        }
    }

    private void send(Settlement settlement) {
        Ranges tag = Ranges.of(settlement.tag, settlement.tag);
        client.send(
                settlement.outcome == null
                        ? new Ack(handle, tag)
                        : new Nack(
                                handle,
                                settlement.outcome,
                                settlement.delayMs,
                                tag,
                                "tag " + settlement.tag + " failed"));
    }

    @Override
    public void lost() {
        if (resuming && handle == 0) {
            // Whether the log has given it to the connection that is lost again is not known: nothing leads back.
            holder.disturb();
        }
        handle = 0;
        cluster.disconnected(holder);
    }
}
