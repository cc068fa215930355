package io.sluice.gateway.held;

import io.sluice.gateway.spi.BatchSender;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.HeldPublish;
import io.sluice.gateway.spi.HeldPublishers;
import io.sluice.gateway.spi.Inflow;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.Timers;
import io.sluice.gateway.spi.Turn;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.frame.Confirm;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;
import io.sluice.protocol.frame.OpenProducer;
import io.sluice.protocol.frame.ProducerClosed;
import io.sluice.protocol.frame.ProducerOpened;
import io.sluice.protocol.frame.PublishCredit;
import io.sluice.protocol.frame.Reject;
import io.sluice.protocol.frame.Unrouted;
import io.sluice.tenantmanager.api.TenantView;
import it.unimi.dsi.fastutil.ints.Int2ObjectOpenHashMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a {@link HeldPublisher} for each producer of one client, and bounds the publishes that they hold together.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public final class HeldProducers implements HeldPublishers {
    /** A few kilobytes are read between two rests. */
    private static final int REST_MS = 100;
    /** How late a publish may be rejected that waited too long, as a part of its time. */
    private static final int LATE_SHARE = 4;
    /** Of publishes whose clients are gone. None of them was confirmed. */
    private static final int MOST_ORPHANED_BYTES = 4 << 20;

    private final ClientConnection connection;
    private final Inflow inflow;
    private final Turn turn;
    private final Timers timers;
    private final Answers answers;
    private final Bounds bounds;
    private final Map<Producer, HeldPublisher> publishers = new HashMap<>();
    private final Int2ObjectOpenHashMap<Opening> opening = new Int2ObjectOpenHashMap<>();
    private final Int2ObjectOpenHashMap<Opened> byHandle = new Int2ObjectOpenHashMap<>();
    private final RoomForecast room;
    private final Map<Producer, PartitionChoice> choices = new HashMap<>(0);
    private String lastGroup = "";
    private String lastSibling = "";
    private int heldBytes;
    private long orphanedBytes;
    private boolean watching;
    /** Negative, so that the protocol's own requests may have all other ids. */
    private int lastRequestId;

    public HeldProducers(
            ClientConnection connection, Inflow inflow, Turn turn, Timers timers, Answers answers, Bounds bounds) {
        this.connection = connection;
        this.inflow = inflow;
        this.turn = turn;
        this.timers = timers;
        this.answers = answers;
        this.bounds = bounds;
        this.room = new RoomForecast(timers::nowNs);
    }

    /** @param id of the request to open it @param asked whether there was one, rather than a publish */
    private record Opening(
            Producer producer,
            HeldPublisher publisher,
            @Nullable Object id,
            boolean asked) {}

    private record Opened(Producer producer, HeldPublisher publisher) {}

    int maxHeldBytes() {
        return bounds.bytes();
    }

    boolean isHalfFull() {
        return heldBytes > bounds.bytes() / 2;
    }

    long nowNs() {
        return timers.nowNs();
    }

    void afterRest(Runnable task) {
        timers.after(REST_MS, task);
    }

    /** Runs a task when the session has said all that it has to say now. */
    void atEndOfTurn(Runnable task) {
        turn.atEnd(task);
    }

    @Override
    public void publish(Producer producer, HeldPublish publish) {
        publish(producer, publish, null);
    }

    /** @param share of the client if the publish may go in a batch, else null */
    void publish(Producer addressed, HeldPublish publish, @Nullable ClientShare share) {
        Producer producer = addressed.isNamed() ? addressed : choose(addressed, publish);
        HeldPublisher known = publishers.get(producer);
        HeldPublisher publisher =
                known == null ? new HeldPublisher(this, producer.group(), connection, answers) : known;
        PartitionChoice choice = choices.isEmpty() ? null : choices.get(producer);
        if (choice != null && choice.forwards()) {
            publisher.follow(closePartitions(choice));
        }
        if (share == null) {
            publisher.submit(publish);
        } else {
            publisher.gather(publish, share);
        }
        if (known == null) {
            open(new Opening(producer, publisher, null, false));
        }
    }

    private Producer choose(Producer addressed, HeldPublish publish) {
        if (!addressed.group().equals(lastGroup)) {
            lastGroup = addressed.group();
            lastSibling = Partitions.group(lastGroup, 1);
        }
        TenantView tenant = connection.tenant();
        return tenant == null || !tenant.groups().containsKey(lastSibling)
                ? addressed
                : choices.computeIfAbsent(addressed, home -> new PartitionChoice(this, home))
                        .choose(publish, tenant);
    }

    boolean isStalled(Producer producer) {
        HeldPublisher publisher = publishers.get(producer);
        return publisher != null && publisher.isStalled();
    }

    /** Returns those that were open. They still publish what they hold. */
    private List<HeldPublisher> closePartitions(PartitionChoice choice) {
        List<HeldPublisher> all = choice.partitions().stream()
                .map(publishers::get)
                .filter(Objects::nonNull)
                .toList();
        choice.partitions().clear();
        all.forEach(publisher -> publisher.close(true));
        return all;
    }

    @Override
    public BatchSender sender(Peer peer, Answers client) {
        return new ClientShare(this, peer.inflow(), client);
    }

    /** Takes over what a client left waiting, or drops it. */
    void clientClosed(ClientShare share, long bytes) {
        boolean tooMuch = bytes > 0 && orphanedBytes >= MOST_ORPHANED_BYTES;
        holdForClosedClient(bytes);
        if (tooMuch) {
            List.copyOf(publishers.values()).forEach(publisher -> publisher.drop(share));
        }
    }

    void holdForClosedClient(long bytes) {
        orphanedBytes += bytes;
        inflow.hold(bytes);
    }

    boolean isIdle() {
        return publishers.values().stream().allMatch(HeldPublisher::isIdle);
    }

    /** Rejects all that has no outcome. */
    void connectionEnded(String message) {
        List<HeldPublisher> all = List.copyOf(publishers.values());
        publishers.clear();
        all.forEach(publisher -> publisher.closed(message));
    }

    @Override
    public @Nullable String open(Producer producer, @Nullable Object id) {
        HeldPublisher before = publishers.get(producer);
        if (before != null && !before.isOpen()) {
            return "producer " + producer.name() + " is being opened: wait for producerOpened";
        }
        if (before != null) {
            before.reopened();
        }
        open(new Opening(producer, new HeldPublisher(this, producer.group(), connection, answers), id, true));
        return null;
    }

    private void open(Opening request) {
        Producer producer = request.producer;
        publishers.put(producer, request.publisher);
        int requestId = nextRequestId();
        opening.put(requestId, request);
        OpenProducer open = new OpenProducer(requestId, false, producer.group(), producer.name());
        if (producer.isNamed()) {
            connection.accept(open);
        } else {
            connection.openInternal(open);
        }
    }

    private int nextRequestId() {
        lastRequestId = lastRequestId == Integer.MIN_VALUE ? -1 : lastRequestId - 1;
        return lastRequestId;
    }

    @Override
    public @Nullable String close(Producer producer, boolean forget) {
        PartitionChoice choice = choices.get(producer);
        if (choice != null) {
            choice.partitions().stream()
                    .map(publishers::remove)
                    .filter(Objects::nonNull)
                    .forEach(each -> each.close(true));
        }
        HeldPublisher publisher = publishers.remove(producer);
        if (publisher == null) {
            return "producer " + producer.name() + " is not open on this connection: open it first";
        }
        publisher.close(forget);
        return null;
    }

    /** Makes room for a held publish; false if the client has no more. */
    boolean hold(HeldPublish publish) {
        int bytes = publish.heldBytes();
        if (heldBytes + bytes > bounds.bytes() && heldBytes > 0) {
            return false;
        }
        if (heldBytes == 0) {
            room.began();
        }
        heldBytes += bytes;
        inflow.hold(bytes);
        watch();
        return true;
    }

    private void watch() {
        if (bounds.ms() > 0 && heldBytes > 0 && !watching) {
            watching = true;
            timers.after(Math.max(1, bounds.ms() / LATE_SHARE), this::rejectLate);
        }
    }

    private void rejectLate() {
        watching = false;
        long sinceNs = timers.nowNs() - bounds.ms() * 1_000_000L;
        List.copyOf(publishers.values()).forEach(publisher -> publisher.rejectHeldSince(sinceNs));
        watch();
    }

    void released(HeldPublish publish) {
        heldBytes -= publish.heldBytes();
        room.left();
        inflow.hold(-publish.heldBytes());
    }

    /**
     * A publish is refused: returns when to try again. The client is read more slowly then, since refusing costs as
     * much as taking.
     */
    int refuse() {
        inflow.rest(REST_MS);
        return room.retryAfterMs();
    }

    @Override
    public boolean accept(Frame frame) {
        switch (frame.type()) {
            case PRODUCER_OPENED -> opened((ProducerOpened) frame);
            case PRODUCER_CLOSED -> closed((ProducerClosed) frame);
            case PUBLISH_CREDIT -> credit((PublishCredit) frame);
            case CONFIRM -> confirmed((Confirm) frame);
            case REJECT -> rejected((Reject) frame);
            case UNROUTED -> unrouted((Unrouted) frame);
            case ERROR -> {
                return refused((Failure) frame);
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private void opened(ProducerOpened opened) {
        Opening request = opening.remove(opened.requestId());
        if (request != null) {
            byHandle.put(opened.handle(), new Opened(request.producer, request.publisher));
            if (request.producer.isNamed()) {
                answers.opened(request.producer, request.id, opened.lastSequence());
            }
            request.publisher.opened(opened);
        }
    }

    private boolean refused(Failure failure) {
        Opening request = opening.remove(failure.requestId());
        if (request == null) {
            return false;
        }
        if (request.publisher.opensAgainAfter(failure)) {
            timers.after(Math.max(REST_MS, failure.retryAfterMs()), () -> open(request));
            return true;
        }
        publishers.remove(request.producer, request.publisher);
        if (request.asked) {
            answers.refused(request.id, failure);
        }
        request.publisher.refused(failure);
        return true;
    }

    private void closed(ProducerClosed closed) {
        Opened gone = byHandle.remove(closed.handle());
        if (gone != null) {
            boolean current = publishers.remove(gone.producer, gone.publisher);
            if (current && gone.producer.isNamed()) {
                answers.closed(gone.producer, closed.code(), closed.message());
            }
            gone.publisher.closed(closed.message());
        }
    }

    /** The client closed it and has all outcomes. */
    void done(int handle) {
        Opened gone = byHandle.remove(handle);
        if (gone != null && gone.producer.chosen()) {
            publishers.remove(gone.producer, gone.publisher);
        }
    }

    private void credit(PublishCredit credit) {
        Opened producer = byHandle.get(credit.handle());
        if (producer != null) {
            producer.publisher.credit(credit.creditLimit());
        }
    }

    private void confirmed(Confirm confirm) {
        Opened producer = byHandle.get(confirm.handle());
        if (producer != null) {
            producer.publisher.confirmed(confirm.sequences());
        }
    }

    private void rejected(Reject reject) {
        Opened producer = byHandle.get(reject.handle());
        if (producer != null) {
            producer.publisher.rejected(reject);
        }
    }

    private void unrouted(Unrouted unrouted) {
        Opened producer = byHandle.get(unrouted.handle());
        if (producer != null) {
            producer.publisher.unrouted(unrouted);
        }
    }
}
