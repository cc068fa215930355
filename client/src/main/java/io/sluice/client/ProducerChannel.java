package io.sluice.client;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.frame.CloseProducer;
import io.sluice.protocol.frame.Confirm;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Features;
import io.sluice.protocol.frame.GroupPartitions;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.ProducerClosed;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.Publish;
import io.sluice.protocol.frame.PublishCredit;
import io.sluice.protocol.frame.Reject;
import io.sluice.protocol.frame.Scheduled;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The protocol side of a {@link Publisher}. It opens a <em>producer</em> on the server, sends batches, and receives
 * their <em>outcomes</em>, which are confirms and rejections. The <em>handle</em> is the number that names the producer
 * on the current connection. A publisher has one <em>home</em> producer for its queue group, and may have one more for
 * each partition ({@link PartitionChannels}).
 *
 * <p>After it loses the connection or the handle, it reopens the producer under the same name, and retransmits the
 * messages without an outcome. The server recognizes duplicates by their sequence numbers. <em>Confined to:</em> the
 * event loop, except where a method says otherwise.
 */
final class ProducerChannel implements Channel {
    private static final long MIN_REOPEN_MS = 50;
    private static final long MAX_REOPEN_MS = 500;
    private static final long HOME_WAIT_MS = 1_000;

    /**
     * The longest time that a batch which is not full waits for earlier batches, whose partitions may be unavailable.
     */
    private static final long GATHER_MS = 100;

    /** The producers of a queue's partitions together use at most this many times the publisher's window. */
    private static final int WINDOWS = 4;

    private final ClientSession session;
    private final String group;
    private final String producerName;
    private final PublisherOptions options;
    private final PublishBuffer buffer;
    private final CallbackRunner runner;
    private final PartitionChannels partitions;
    private final JitteredBackoff reopenBackoff = new JitteredBackoff(MIN_REOPEN_MS, MAX_REOPEN_MS, Math::random);
    private final CompletableFuture<Void> opened = new CompletableFuture<>();

    private @Nullable Link link;
    private int handle = -1;
    private boolean opening;
    /** The number of requests to open whose connection ended before the response. The server may still execute them. */
    private int lostOpens;

    private boolean begun;
    private boolean watching;
    private boolean gathering;
    private boolean receivedPartitions;
    private boolean ended;
    /** Whether the group was deleted. The next message reopens the producer. */
    private boolean groupMissing;
    /** Whether the sequence numbers have restarted since the producer was last open. */
    private boolean restarted;

    /** Whether the tenant's limits or this publisher's options require that publishes over a rate are rejected. */
    private boolean rejectsOverRate;

    ProducerChannel(ClientSession session, String group, String producerName, PublisherOptions options) {
        this(session, group, producerName, options, null);
    }

    private ProducerChannel(
            ClientSession session,
            String group,
            String producerName,
            PublisherOptions options,
            @Nullable PublishBuffer home) {
        this.partitions = new PartitionChannels(this, group);
        this.session = session;
        this.group = group;
        this.producerName = producerName;
        this.options = options;
        this.buffer = new PublishBuffer(session, options, this::send, home);
        this.runner = buffer.runner();
    }

    /** Returns a future that completes when the producer has been opened for the first time. Any thread. */
    CompletableFuture<Void> opened() {
        return opened;
    }

    /** Returns the buffer to which the application's messages are added. Any thread. */
    PublishBuffer buffer() {
        return buffer;
    }

    /** Any thread. */
    PartitionChannels partitions() {
        return partitions;
    }

    /**
     * Opens the producer of one partition, which accepts messages at once. Any thread.
     *
     * @param number makes the producer's name unique
     */
    ProducerChannel openPartition(int partition, int count, long number) {
        int share = (count + WINDOWS - 1) / WINDOWS;
        PublisherOptions own = options.withWindow(
                Math.max(1, options.windowMessages() / share), Math.max(1, options.windowBytes() / share));
        ProducerChannel channel = new ProducerChannel(
                session, Partitions.address(group, partition), producerName + "." + number, own, buffer);
        channel.beginEarly();
        session.onLoop(() -> {
            if (!channel.ended) {
                session.register(channel);
            }
        });
        return channel;
    }

    /**
     * Accepts messages before the server has responded. That is safe for a generated name, which has used no sequence
     * numbers.
     */
    private void beginEarly() {
        if (!begun) {
            begun = true;
            restarted = true;
            opened.complete(null);
        }
    }

    /**
     * Updates the direct routes to partitions. A producer that the application has named has a single series of
     * sequence numbers, so it never uses them, and the server forwards its messages.
     */
    @Override
    public void partitionsChanged(GroupPartitions frame) {
        if (frame.group().equals(group) && options.producerName().isEmpty()) {
            receivedPartitions = true;
            if (partitions.learn(frame.queues()) && !begun) {
                // Do not wait long for the home producer to open. It is in the shard of partition 0, which may be
                // unavailable while the other partitions work.
                session.later(HOME_WAIT_MS, this::beginEarly);
            }
        }
    }

    // Opening

    @Override
    public void connected(Link newLink) {
        link = newLink;
        open(newLink);
    }

    private int flags() {
        return (options.rejectOverRate() ? Publish.REJECT_OVER_RATE : 0)
                | (options.mandatory() ? Publish.MANDATORY : 0);
    }

    private void open(Link on) {
        opening = true;
        receivedPartitions = false;
        if (options.mandatory() && !session.has(Features.SUBSCRIPTION_OPTIONS)) {
            refused(on, new Failure(0, ErrorCode.FORBIDDEN, ClientSession.unsupported("mandatory")));
            return;
        }
        groupMissing = false;
        session.request(
                on,
                new PendingRequest(frame -> opened(on, (ProducerOpened) frame), refusal -> refused(on, refusal)),
                id -> new OpenProducer(id, options.rejectOverRate(), group, producerName));
    }

    private void opened(Link on, ProducerOpened frame) {
        if (link != on) {
            return;
        } else if (ended) {
            on.send(closeOf(frame.handle()));
            return;
        }
        opening = false;
        handle = frame.handle();
        rejectsOverRate = frame.rejectOverRate();
        session.router().producer(handle, this);
        resume(frame).forEach(runner::schedule);
        if (!receivedPartitions) {
            partitions.learn(List.of());
        }
        opened.complete(null);
        if (!watching) {
            watching = true;
            session.later(options.outcomeTimeoutMs(), () -> watch(-1));
        }
        send();
    }

    /**
     * Reopens the producer if its oldest message has had no outcome for a whole outcome timeout.
     *
     * @param oldest the oldest sequence number without an outcome at the previous check
     */
    private void watch(long oldest) {
        if (buffer.hasFailed()) {
            return;
        }
        long oldestNow = buffer.withOutbox(Outbox::oldestSent);
        // Do not reopen while the server throttles this client, because the messages would lose their position among
        // those that wait on the server.
        if (oldestNow >= 0
                && oldestNow == oldest
                && handle >= 0
                && !session.waitTimer().isHeld()) {
            startOver(0);
        }
        session.later(options.outcomeTimeoutMs(), () -> watch(oldestNow));
    }

    /** Aligns the outbox with the opened producer. Returns the callbacks of the messages that fail. */
    private List<DueCallbacks> resume(ProducerOpened frame) {
        if (!begun) {
            begun = true;
            buffer.change(outbox -> outbox.begin(frame.lastSequence(), frame.creditLimit()));
            return List.of();
        }
        if (restarted) {
            restarted = false;
            return buffer.update(outbox -> outbox.openedAfterRestart(frame.lastSequence(), frame.creditLimit()));
        }
        return switch (buffer.update(outbox -> outbox.reopened(frame.lastSequence(), frame.creditLimit()))) {
            case CONTINUES -> List.of();
            case FORGOTTEN ->
                buffer.update(outbox -> List.of(outbox.forgotten(
                        frame.lastSequence(),
                        ErrorCode.UNAVAILABLE,
                        "the server forgot this producer; it is not known whether the message was stored")));
            case TAKEN_OVER -> buffer.fail(ErrorCode.ALREADY_EXISTS, "another publisher used the name " + producerName);
        };
    }

    private void refused(Link on, Failure refusal) {
        if (link != on) {
            return;
        }
        opening = false;
        // The first open is retried only as long as its caller waits.
        if (refusal.code().retryable()) {
            session.later(Math.max(reopenBackoff.nextMs(), refusal.retryAfterMs()), () -> reopen(on));
        } else if (refusal.code() == ErrorCode.NOT_FOUND && begun) {
            groupMissing = true;
            restarted = true;
            buffer.update(outbox -> outbox.restart(refusal.code(), refusal.message()))
                    .forEach(runner::schedule);
        } else {
            end(refusal.code(), refusal.message());
        }
    }

    private void reopen(Link on) {
        if (link == on && handle < 0 && !ended) {
            open(on);
        }
    }

    // Sending

    private void send() {
        while (true) {
            PublishBatch batch = buffer.next(handle >= 0);
            if (groupMissing && link != null && buffer.withOutbox(Outbox::pending) > 0) {
                reopen(link);
            }
            if (batch == null || link == null) {
                limitGathering();
                return;
            }
            link.sendNow(batch.frame(handle, flags()), batch.body());
        }
    }

    /**
     * Limits the wait of a batch that is not full. A partition's own producer needs no limit, because all its messages
     * wait for the same shard.
     */
    private void limitGathering() {
        long last = gathering || Partitions.numberIn(group) != Partitions.ALL
                ? 0
                : buffer.withOutbox(Outbox::gathersBehind);
        if (last > 0) {
            gathering = true;
            session.later(GATHER_MS, () -> {
                gathering = false;
                buffer.change(outbox -> outbox.stopGatheringBehind(last));
                send();
            });
        }
    }

    // Outcomes

    void scheduled(Scheduled frame) {
        buffer.change(outbox -> outbox.scheduled(frame.sequence(), frame.replaced()));
    }

    void confirmed(Confirm frame) {
        DueCallbacks outcomes = new DueCallbacks(null);
        buffer.change(outbox -> {
            for (int i = 0; i < frame.sequences().count(); i++) {
                outbox.complete(frame.sequences().first(i), frame.sequences().last(i), outcomes);
            }
            outbox.readmit();
        });
        reopenBackoff.reset();
        runner.schedule(outcomes);
        send();
    }

    void rejected(Reject frame) {
        switch (frame.code()) {
            case OUT_OF_SEQUENCE, UNKNOWN_PRODUCER -> outOfSequence(frame);
            case UNAVAILABLE -> startOver(frame.retryAfterMs());
            case THROTTLED -> throttled(frame);
            default -> rejectedFinally(frame);
        }
    }

    private void outOfSequence(Reject frame) {
        buffer.change(outbox -> outbox.refusedFrom(frame.firstSequence()));
        startOver(frame.retryAfterMs());
    }

    /**
     * Reopens the producer and retransmits its messages, after a rejection that did not use up their sequence numbers,
     * or after an outcome timeout. Frames for the old handle are ignored.
     */
    private void startOver(int waitMs) {
        Link on = link;
        if (on != null) {
            on.send(new CloseProducer(handle, false));
            dropHandle();
            session.later(Math.max(waitMs, reopenBackoff.nextMs()), () -> reopen(on));
        }
    }

    private void throttled(Reject frame) {
        if (!options.retryThrottled() || rejectsOverRate || buffer.hasFailed()) {
            rejectedFinally(frame);
            return;
        }
        session.waitTimer().refused(frame.message(), frame.retryAfterMs());
        runner.reportStall(frame);
        DueCallbacks outcomes = rejection(frame);
        buffer.change(outbox -> outbox.setAside(frame.firstSequence(), frame.lastSequence(), outcomes));
        runner.schedule(outcomes);
        session.later(frame.retryAfterMs(), () -> {
            buffer.change(Outbox::readmit);
            send();
        });
    }

    private static DueCallbacks rejection(Reject frame) {
        return new DueCallbacks(new PublishRejectedException(frame.code(), frame.message(), frame.retryAfterMs()));
    }

    private void rejectedFinally(Reject frame) {
        DueCallbacks outcomes = rejection(frame);
        buffer.change(outbox -> outbox.complete(frame.firstSequence(), frame.lastSequence(), outcomes));
        runner.schedule(outcomes);
        send();
    }

    void credited(PublishCredit frame) {
        buffer.change(outbox -> outbox.credit(frame.creditLimit()));
        send();
    }

    // Closing

    void closed(ProducerClosed frame) {
        if (frame.code().retryable() || isFencedByOwnOpen(frame.code())) {
            Link on = link;
            dropHandle();
            if (on != null) {
                session.later(reopenBackoff.nextMs(), () -> reopen(on));
            }
        } else {
            end(frame.code(), frame.message());
        }
    }

    /**
     * Returns whether this producer was fenced by one of its own requests to open, which the server executed late, and
     * not by another publisher.
     */
    private boolean isFencedByOwnOpen(ErrorCode code) {
        boolean own = code == ErrorCode.ALREADY_EXISTS && lostOpens > 0;
        lostOpens -= own ? 1 : 0;
        return own;
    }

    @Override
    public void disconnected() {
        lostOpens += opening ? 1 : 0;
        opening = false;
        dropHandle();
        link = null;
    }

    private void dropHandle() {
        session.router().forgetProducer(handle);
        handle = -1;
        buffer.change(Outbox::disconnected);
    }

    @Override
    public void ended(SluiceException reason) {
        end(reason.code(), String.valueOf(reason.getMessage()));
    }

    /** Closes the producer, and fails all messages without an outcome. */
    void end(ErrorCode code, String message) {
        if (link != null && handle >= 0) {
            link.send(closeOf(handle));
        }
        ended = true;
        partitions.stop().forEach(each -> each.end(code, message));
        dropHandle();
        session.unregister(this);
        buffer.fail(code, message).forEach(runner::schedule);
        opened.completeExceptionally(new SluiceException(code, message));
    }

    /** Returns the frame that closes the producer. The close is final for a generated name, which is never reopened. */
    private CloseProducer closeOf(int ofHandle) {
        return new CloseProducer(ofHandle, options.producerName().isEmpty());
    }
}
