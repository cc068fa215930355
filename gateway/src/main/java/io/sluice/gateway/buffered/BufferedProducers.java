package io.sluice.gateway.buffered;

import io.sluice.gateway.flow.LeaseKeeper;
import io.sluice.gateway.spi.BatchSender;
import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.BufferedPublishers;
import io.sluice.gateway.spi.BufferedPublishers.ProducerName;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.ClientProducer;
import io.sluice.gateway.spi.Hold;
import io.sluice.gateway.spi.Inflow;
import io.sluice.gateway.spi.LoopTurn;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.Timers;
import io.sluice.protocol.Partitions;
import io.sluice.tenantmanager.api.TenantView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a {@link BufferedPublisher} for each producer of one client, and bounds the publishes that they hold together.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public final class BufferedProducers implements BufferedPublishers {
    /** A few kilobytes are read between two rests. */
    private static final int REST_MS = 100;
    /** How late a publish may be rejected that waited too long, as a part of its time. */
    private static final int LATE_SHARE = 4;
    /** Of publishes whose clients are gone. None of them was confirmed. */
    private static final int MAX_ORPHANED_BYTES = 4 << 20;

    private final ClientConnection connection;
    private final Inflow inflow;
    private final LoopTurn turn;
    private final Timers timers;
    private final Callbacks responses;
    private final Bounds bounds;
    private final Map<ProducerName, BufferedPublisher> publishers = new HashMap<>();
    private final RetryForecast room;
    private final Map<ProducerName, PartitionChoice> choices = new HashMap<>(0);
    private @Nullable LeaseKeeper leases;
    private String lastGroup = "";
    private String lastSibling = "";
    private int bufferedBytes;
    private long orphanedBytes;
    private boolean watching;

    public BufferedProducers(
            ClientConnection connection,
            Inflow inflow,
            LoopTurn turn,
            Timers timers,
            Callbacks responses,
            Bounds bounds) {
        this.connection = connection;
        this.inflow = inflow;
        this.turn = turn;
        this.timers = timers;
        this.responses = responses;
        this.bounds = bounds;
        this.room = new RetryForecast(timers::nowNs);
    }

    int maxHeldBytes() {
        return bounds.bytes();
    }

    boolean isHalfFull() {
        return bufferedBytes > bounds.bytes() / 2;
    }

    @Nullable
    Hold hold() {
        return connection.publishHold();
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
    public void publish(ProducerName producer, BufferedPublish publish) {
        publish(producer, publish, null);
    }

    /** @param share of the client if the publish may go in a batch, else null */
    void publish(ProducerName addressed, BufferedPublish publish, @Nullable ClientShare share) {
        ProducerName producer = addressed.isNamed() ? addressed : choose(addressed, publish);
        BufferedPublisher known = publishers.get(producer);
        BufferedPublisher publisher =
                known == null ? new BufferedPublisher(this, producer, connection, responses) : known;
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
            publishers.put(producer, publisher);
            open(publisher, null, false);
        }
    }

    private ProducerName choose(ProducerName addressed, BufferedPublish publish) {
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

    boolean isStalled(ProducerName producer) {
        BufferedPublisher publisher = publishers.get(producer);
        return publisher != null && publisher.isStalled();
    }

    /** Returns those that were open. They still publish what they hold. */
    private List<BufferedPublisher> closePartitions(PartitionChoice choice) {
        List<BufferedPublisher> all = choice.partitions().stream()
                .map(publishers::get)
                .filter(Objects::nonNull)
                .toList();
        choice.partitions().clear();
        all.forEach(publisher -> publisher.close(true));
        return all;
    }

    @Override
    public BatchSender sender(Peer peer, Callbacks client) {
        return new ClientShare(this, peer.inflow(), client);
    }

    /** Takes over what a client left waiting, or drops it. */
    void clientClosed(ClientShare share, long bytes) {
        boolean tooMuch = bytes > 0 && orphanedBytes >= MAX_ORPHANED_BYTES;
        holdForClosedClient(bytes);
        if (tooMuch) {
            List.copyOf(publishers.values()).forEach(publisher -> publisher.drop(share));
        }
    }

    void holdForClosedClient(long bytes) {
        orphanedBytes += bytes;
        inflow.charge(bytes);
    }

    boolean isIdle() {
        return publishers.values().stream().allMatch(BufferedPublisher::isIdle);
    }

    /** Rejects all that has no outcome. */
    void connectionEnded(Refusal why) {
        List<BufferedPublisher> all = List.copyOf(publishers.values());
        publishers.clear();
        all.forEach(publisher -> publisher.end(why));
    }

    @Override
    public @Nullable String open(ProducerName producer, @Nullable Object id) {
        BufferedPublisher before = publishers.get(producer);
        if (before != null && !before.isOpen()) {
            return "producer " + producer.name() + " is being opened: wait for producerOpened";
        }
        if (before != null) {
            before.reopened();
        }
        BufferedPublisher publisher = new BufferedPublisher(this, producer, connection, responses);
        publishers.put(producer, publisher);
        open(publisher, id, true);
        return null;
    }

    /** Opens another producer for a publisher without a name. */
    void renew(BufferedPublisher publisher) {
        turn.atEnd(() -> open(publisher, null, false));
    }

    /** @param id of the request to open it @param asked whether there was one, rather than a publish */
    private void open(BufferedPublisher publisher, @Nullable Object id, boolean asked) {
        ProducerName name = publisher.name;
        ClientProducer.OpenRequest wish =
                new ClientProducer.OpenRequest(name.group(), name.name(), false, !name.isNamed());
        connection.ask(session -> session.openProducer(wish, publisher)).onComplete(outcome -> {
            if (!(outcome.cause() instanceof Refusal refusal)) {
                if (name.isNamed()) {
                    responses.opened(name, id, outcome.result().nextSequence() - 1);
                }
                publisher.opened(outcome.result());
            } else if (publisher.opensAgainAfter(refusal)) {
                timers.after(Math.max(REST_MS, refusal.retryAfterMs), () -> open(publisher, id, asked));
            } else {
                publishers.remove(name, publisher);
                if (asked) {
                    responses.refused(id, refusal);
                }
                publisher.rejectHeld(refusal);
            }
        });
    }

    @Override
    public @Nullable String close(ProducerName producer, boolean forget) {
        PartitionChoice choice = choices.get(producer);
        if (choice != null) {
            choice.partitions().stream()
                    .map(publishers::remove)
                    .filter(Objects::nonNull)
                    .forEach(each -> each.close(true));
        }
        BufferedPublisher publisher = publishers.remove(producer);
        if (publisher == null) {
            return "producer " + producer.name() + " is not open on this connection: open it first";
        }
        publisher.close(forget);
        return null;
    }

    /** Makes room for a held publish; false if the client has no more. */
    boolean hold(BufferedPublish publish) {
        int bytes = publish.bufferedBytes();
        if (bufferedBytes + bytes > bounds.bytes() && bufferedBytes > 0) {
            return false;
        }
        if (bufferedBytes == 0) {
            room.began();
        }
        bufferedBytes += bytes;
        inflow.charge(bytes);
        if (!publish.receipts().isEmpty()) {
            leases = leases == null ? new LeaseKeeper(connection, timers) : leases;
            leases.add(publish.receipts());
        }
        watch();
        return true;
    }

    private void watch() {
        if (bounds.ms() > 0 && bufferedBytes > 0 && !watching) {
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

    void released(BufferedPublish publish) {
        bufferedBytes -= publish.bufferedBytes();
        room.left();
        if (leases != null) {
            leases.remove(publish.receipts());
        }
        inflow.charge(-publish.bufferedBytes());
    }

    /**
     * A publish is refused: returns when to try again. The client is read more slowly then, since refusing costs as
     * much as taking.
     */
    int refuse() {
        inflow.rest(REST_MS);
        return room.retryAfterMs();
    }

    /** The node has closed it. */
    void closed(BufferedPublisher gone, Refusal why) {
        if (publishers.remove(gone.name, gone) && gone.name.isNamed()) {
            responses.closed(gone.name, why);
        }
    }

    /** The client closed it and has all outcomes. */
    void done(BufferedPublisher gone) {
        publishers.remove(gone.name, gone);
    }
}
