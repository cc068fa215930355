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
 * Keeps a {@link BufferedPublisher} for each producer of one client, and limits the total size of their buffered
 * publishes.
 *
 * <p><em>Confined to:</em> the connection's event loop.
 */
public final class BufferedProducers implements BufferedPublishers {
    /** The pause in reading after a refusal, and before a retry. A few kilobytes are read between two pauses. */
    private static final int REST_MS = 100;
    /** How often timeouts are checked within one time limit. A rejection may be late by that fraction of the limit. */
    private static final int LATE_SHARE = 4;
    /** The limit for the buffered publishes of clients that have disconnected. None of these was confirmed. */
    private static final int MAX_ORPHANED_BYTES = 4 << 20;

    private final ClientConnection connection;
    private final Inflow inflow;
    private final LoopTurn turn;
    private final Timers timers;
    private final Callbacks responses;
    private final Bounds bounds;
    private final Map<ProducerName, BufferedPublisher> publishers = new HashMap<>();
    private final RetryForecast forecast;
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
        this.forecast = new RetryForecast(timers::nowNs);
    }

    int maxBufferedBytes() {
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

    /** Runs a task after the session has reported all events of the current turn. */
    void atEndOfTurn(Runnable task) {
        turn.atEnd(task);
    }

    @Override
    public void publish(ProducerName producer, BufferedPublish publish) {
        publish(producer, publish, null);
    }

    /**
     * Publishes through a producer, and opens it if needed.
     *
     * @param share the client's share if the publish may be batched with others; otherwise null
     */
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

    /**
     * Closes the publishers of single partitions, and returns those that were open. They still send their buffered
     * publishes.
     */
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

    /** Takes over the charge for a disconnected client's buffered publishes, or drops them if too many are orphaned. */
    void clientClosed(ClientShare share, long bytes) {
        boolean tooMuch = bytes > 0 && orphanedBytes >= MAX_ORPHANED_BYTES;
        chargeOrphaned(bytes);
        if (tooMuch) {
            List.copyOf(publishers.values()).forEach(publisher -> publisher.drop(share));
        }
    }

    void chargeOrphaned(long bytes) {
        orphanedBytes += bytes;
        inflow.charge(bytes);
    }

    boolean isIdle() {
        return publishers.values().stream().allMatch(BufferedPublisher::isIdle);
    }

    /** Rejects all publishes that have no outcome. */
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

    /**
     * Opens the publisher's producer.
     *
     * @param id the id of the client's request to open it
     * @param asked whether the client sent such a request. Otherwise its first publish opens the producer
     */
    private void open(BufferedPublisher publisher, @Nullable Object id, boolean asked) {
        ProducerName name = publisher.name;
        ClientProducer.OpenRequest request =
                new ClientProducer.OpenRequest(name.group(), name.name(), false, !name.isNamed());
        connection.ask(session -> session.openProducer(request, publisher)).onComplete(outcome -> {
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
                publisher.rejectBuffered(refusal);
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

    /** Charges a publish that must be buffered. Returns false if the client's buffer is full. */
    boolean tryBuffer(BufferedPublish publish) {
        int bytes = publish.bufferedBytes();
        if (bufferedBytes + bytes > bounds.bytes() && bufferedBytes > 0) {
            return false;
        }
        if (bufferedBytes == 0) {
            forecast.began();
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
        List.copyOf(publishers.values()).forEach(publisher -> publisher.rejectBufferedSince(sinceNs));
        watch();
    }

    void released(BufferedPublish publish) {
        bufferedBytes -= publish.bufferedBytes();
        forecast.left();
        if (leases != null) {
            leases.remove(publish.receipts());
        }
        inflow.charge(-publish.bufferedBytes());
    }

    /**
     * Records a refused publish, and returns the time after which the client should retry. The client's socket is then
     * read more slowly, because refusing a publish costs as much as accepting it.
     */
    int refuse() {
        inflow.stopReadingFor(REST_MS);
        return forecast.retryAfterMs();
    }

    /** Removes a publisher whose producer the node has closed. */
    void closed(BufferedPublisher gone, Refusal why) {
        if (publishers.remove(gone.name, gone) && gone.name.isNamed()) {
            responses.closed(gone.name, why);
        }
    }

    /** Removes a publisher that the client has closed, and whose publishes all have their outcomes. */
    void done(BufferedPublisher gone) {
        publishers.remove(gone.name, gone);
    }
}
