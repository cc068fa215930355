package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.LinkAttachments;
import io.sluice.gateway.spi.Refusal;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.MessageReader;
import io.sluice.protocol.PulsarSchemas;
import io.sluice.tenantmanager.api.LinkView;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.TenantView;
import io.vertx.core.Future;
import it.unimi.dsi.fastutil.longs.LongLinkedOpenHashSet;
import it.unimi.dsi.fastutil.longs.LongSet;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;

/**
 * Copies the schemas that the messages of a link name into the queue group of its target. So the reader learns no other
 * schema of the owner, and keeps these when the link ends. <em>Confined to:</em> one event loop.
 */
final class LinkSchemas implements LinkAttachments {
    /** So that an owner cannot fill the reader's store. */
    private static final int MAX_VERSIONS = 500;

    private final PulsarLoop loop;

    /** The versions that each link has stored. An owner's made-up versions displace only {@link #attempts}. */
    private final RecentResults<LongSet> stored;

    /** The versions that format 6 has stored for the source of each link. */
    private final RecentResults<LongSet> earlier;

    private final RecentResults<Void> attempts;

    private record Ends(LinkView link, LinkView.Course course, SchemaStore source, SchemaStore target) {
        /** Changes when the target's store is created or deleted. */
        List<Object> key() {
            QueueView store = target.view();
            return List.of(link.readerId(), link.id(), store == null ? 0 : store.queueId());
        }
    }

    LinkSchemas(PulsarLoop loop) {
        this.loop = loop;
        this.stored = new RecentResults<>(loop.services.timers(), any -> true);
        this.earlier = new RecentResults<>(loop.services.timers(), any -> true);
        this.attempts = new RecentResults<>(loop.services.timers(), any -> true);
    }

    private Ends endsOf(LinkView link) {
        LinkView.Course course = Objects.requireNonNull(link.course());
        return new Ends(
                link,
                course,
                new SchemaStore(clientOf(link.ownerId(), link), course.source().group()),
                new SchemaStore(clientOf(link.readerId(), link), course.target().group()));
    }

    private InternalClient clientOf(long tenantId, LinkView link) {
        TenantView tenant = loop.node.directory().tenant(tenantId);
        return new InternalClient(loop, tenantId, tenant == null ? "" : tenant.name(), "link:" + link.name(), "link");
    }

    /**
     * In format 6, links copy messages without their schemas. This copies the version that a consumer of the reader has
     * found in such a message. Completes with whether the source of a link has it.
     */
    Future<Boolean> copyEarlier(long readerId, long version) {
        Future<Boolean> found = Future.succeededFuture(false);
        if (loop.schemas.hasHistories() && loop.schemas.predatesHistories(readerId)) {
            for (LinkView link : loop.node.directory().links(readerId)) {
                if (link.course() != null && loop.schemas.predatesHistories(link.ownerId())) {
                    // One owner's outage must not hide what a later link has. Without a find, the failure stays.
                    found = found.transform(before -> before.succeeded() && before.result()
                            ? Future.succeededFuture(true)
                            : copyEarlier(endsOf(link), version)
                                    .compose(has -> has || before.succeeded()
                                            ? Future.succeededFuture(has)
                                            : Future.failedFuture(before.cause())));
                }
            }
        }
        return found;
    }

    private Future<Boolean> copyEarlier(Ends ends, long version) {
        return earlier.get(
                        List.of(ends.link.readerId(), ends.link.id()),
                        () -> ofOwner(ends.source.versionsOfFormat6(
                                ends.course.source().queue())))
                .compose(versions -> versions.contains(version)
                        ? copyAll(ends, List.of(version).iterator()).map(true)
                        : Future.succeededFuture(false));
    }

    @Override
    public Future<Void> copyFor(LinkView link, ByteBuffer messages) {
        Ends ends = endsOf(link);
        LongLinkedOpenHashSet versions = new LongLinkedOpenHashSet();
        if (loop.schemas.hasHistories() && !ends.source.withOthers().isEmpty()) {
            for (int at = messages.position(); at < messages.limit(); at += MessageFormat.sizeBytes(messages, at)) {
                PulsarSchemas.versionIn(MessageReader.origin(messages, at)).ifPresent(versions::add);
            }
        }
        return copyAll(ends, versions.iterator());
    }

    /** One at a time, since any client can make up a version for each of its messages. */
    private Future<Void> copyAll(Ends ends, Iterator<Long> versions) {
        while (versions.hasNext()) {
            long version = versions.next();
            Future<Void> copied = stored.get(ends.key(), () -> ends.target.versionsOfLink(ends.link.id()))
                    .compose(present -> present.contains(version)
                            ? Future.<Void>succeededFuture()
                            : attempts.get(List.of(ends.key(), version), () -> copy(ends, version, present)))
                    .recover(cause ->
                            Future.failedFuture(Refusal.of(ErrorCode.UNAVAILABLE, PulsarLoop.explain(cause).reason)));
            if (!copied.succeeded()) {
                return copied.compose(done -> copyAll(ends, versions));
            }
        }
        return Future.succeededFuture();
    }

    private Future<Void> copy(Ends ends, long version, LongSet present) {
        if (present.size() >= MAX_VERSIONS) {
            return omit(
                    ends,
                    "it has copied " + MAX_VERSIONS + " schemas, which is the limit. Delete the keys "
                            + SchemaStore.prefixOfLink(ends.link.id()) + "* of " + ends.target.address()
                            + " that no message needs");
        }
        return ofOwner(ends.source.find(version))
                .compose(found -> found.isEmpty()
                        ? Future.<Void>succeededFuture()
                        : ends.target.writeOfLink(ends.link.id(), found.get()).onSuccess(done -> present.add(version)))
                .recover(cause -> hitsOnlySchema(ends.target, cause)
                        .compose(only ->
                                only ? omit(ends, PulsarLoop.explain(cause).reason) : Future.failedFuture(cause)));
    }

    /** A quota that refuses the messages too, such as that of storage, must not cost them their schema. */
    private static Future<Boolean> hitsOnlySchema(SchemaStore target, Throwable cause) {
        return Refusal.is(cause, ErrorCode.QUOTA_EXCEEDED)
                ? target.isMissingOrFull()
                : Future.succeededFuture(Refusal.is(cause, ErrorCode.TOO_LARGE));
    }

    /** The reader may use another protocol, so a schema without room does not stall the link. */
    private Future<Void> omit(Ends ends, String reason) {
        loop.report(
                ends.target.client().tenant(),
                ends.link.name(),
                "a link copies messages without their schema: " + reason);
        return Future.succeededFuture();
    }

    /** The owner's refusals may name its queues and limits. */
    private static <T> Future<T> ofOwner(Future<T> read) {
        return read.recover(cause -> Future.failedFuture(
                Refusal.of(ErrorCode.UNAVAILABLE, "the source's schemas cannot be read at the moment")));
    }
}
