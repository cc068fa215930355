package io.sluice.gateway.read;

import io.sluice.gateway.flow.SessionRules;
import io.sluice.gateway.flow.TenantFlow;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.SharedSource;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.QueueAddress;
import io.sluice.queuegroups.api.LinkRead;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.ShardRouter;
import io.sluice.queuegroups.api.StreamPage;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.RuleGate;
import io.sluice.tenantmanager.api.TenantView;
import io.vertx.core.Future;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The services and the identity that the reads of one session use. <em>Confined to:</em> the connection's event loop.
 *
 * @param origin the packed origin of the event loop
 * @param reader distinguishes the session from the others of its event loop
 * @param delivered receives the number of messages of each delivery
 * @param shared the tenant whose streams are read, if that is not the one that is charged; otherwise null
 */
public record ReadScope(
        LoopServices loop,
        ShardRouter router,
        Directory directory,
        ReadUsage usage,
        StreamWaits waits,
        long origin,
        long reader,
        Principal principal,
        Peer peer,
        TenantFlow flow,
        SessionRules rules,
        HeapCharge heap,
        LongConsumer delivered,
        @Nullable SharedSource shared) {
    /** The pause before a shard that could not respond is queried again. */
    static final int RETRY_MS = 100;

    long tenantId() {
        return principal.tenantId();
    }

    long nowMs() {
        return Math.floorDiv(loop.timers().nowNs(), 1_000_000);
    }

    /** Whether a cursor may ask for uncommitted messages. */
    boolean hasTransactions() {
        return FormatFeature.KAFKA_TRANSACTIONS.isIn(directory.version());
    }

    /** Whether the client may read the stream. For a link, the stream's shard decides that. */
    boolean mayRead(QueueAddress stream) {
        return shared != null || principal.permissions().mayConsume(stream.group(), stream.queue());
    }

    /** Returns the limit rules for a read. The names of another tenant's queue mean nothing in these rules. */
    List<RuleGate> rulesFor(QueueRef queue) {
        return shared == null ? rules.deliverGates(queue.group(), queue.queue()) : rules.deliverGates("", "");
    }

    /** Adds a read to the usage records of its queue, unless those are another tenant's. */
    void recordUsage(QueueRef queue, long count, long bytes) {
        if (shared == null) {
            usage.add(tenantId(), queue, count, bytes);
        }
    }

    /** Returns the queue's current shard and ids, or null if it does not exist. */
    @Nullable
    QueueRef locate(QueueAddress address) {
        TenantView tenant = directory.tenant(shared == null ? tenantId() : shared.ownerId());
        GroupView group = tenant == null ? null : tenant.group(address.group());
        QueueView queue = group == null ? null : group.queues().get(address.queue());
        return group == null || queue == null
                ? null
                : new QueueRef(group.name(), address.queue(), group.shard(), group.groupId(), queue.queueId());
    }

    /**
     * Sends a read to a shard, and passes the response on in a later task of the event loop. If the shard fails, all
     * parts are unavailable.
     */
    void ask(int shard, StreamRead read, Consumer<List<StreamPage.Part>> response) {
        Future<StreamPage> page = FormatFeature.KAFKA.isIn(directory.version())
                ? send(shard, read)
                : Future.failedFuture("not all nodes allow reads by offset yet: " + FormatVersion.REMEDY);
        page.onComplete(result -> loop.execute(() -> response.accept(
                result.succeeded()
                        ? result.result().parts()
                        : Collections.nCopies(read.cursors().size(), StreamPage.Part.UNAVAILABLE))));
    }

    private Future<StreamPage> send(int shard, StreamRead read) {
        return shared == null
                ? router.read(shard, read)
                : router.ask(shard, ShardQuestion.LINKED_STREAMS, new LinkRead(shared.linkId(), shared.terms(), read));
    }
}
