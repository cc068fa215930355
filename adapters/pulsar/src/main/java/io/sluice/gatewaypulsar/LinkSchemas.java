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
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;

/**
 * Copies the schemas that the messages of a link name into the queue group of its target. So the reader learns no other
 * schema of the owner, and keeps these when the link ends. <em>Confined to:</em> one event loop.
 */
final class LinkSchemas implements LinkAttachments {
    private final PulsarLoop loop;
    private final RecentResults<Void> copies;

    private record Ends(LinkView link, LinkView.Course course, SchemaStore source, SchemaStore target) {}

    LinkSchemas(PulsarLoop loop) {
        this.loop = loop;
        this.copies = new RecentResults<>(loop.services.timers(), any -> true);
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

    /** A link of format 6 has copied messages without their schemas. */
    @Override
    public Future<Void> copyEarlier(LinkView link) {
        if (!loop.schemas.predatesHistories(link.ownerId()) || !loop.schemas.predatesHistories(link.readerId())) {
            return Future.succeededFuture();
        }
        Ends ends = endsOf(link);
        return copies.get(
                List.of(link.readerId(), link.id()),
                () -> ofOwner(ends.source.versionsOfFormat6(ends.course.source().queue()))
                        .compose(versions -> copyAll(ends, versions.iterator())));
    }

    @Override
    public Future<Void> copyFor(LinkView link, ByteBuffer messages) {
        Ends ends = endsOf(link);
        LongLinkedOpenHashSet versions = new LongLinkedOpenHashSet();
        if (!ends.source.withOthers().isEmpty()) {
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
            QueueView store = ends.target.view();
            Future<Void> copied = copies.get(
                    List.of(ends.link.readerId(), ends.link.id(), store == null ? 0 : store.queueId(), version),
                    () -> copy(ends, version));
            if (!copied.succeeded()) {
                return copied.compose(done -> copyAll(ends, versions));
            }
        }
        return Future.succeededFuture();
    }

    private Future<Void> copy(Ends ends, long version) {
        return ofOwner(ends.source.find(version))
                .compose(found -> found.isEmpty()
                        ? Future.<Void>succeededFuture()
                        : ends.target.write(ends.course.target().queue(), found.get()))
                .recover(cause -> {
                    // The reader may use another protocol, so a limit that only the schema hits does not stall the
                    // link.
                    boolean lacksQueue = Refusal.is(cause, ErrorCode.QUOTA_EXCEEDED) && ends.target.view() == null;
                    if (!lacksQueue && !Refusal.is(cause, ErrorCode.TOO_LARGE)) {
                        return Future.failedFuture(Refusal.of(ErrorCode.UNAVAILABLE, PulsarLoop.explain(cause).reason));
                    }
                    loop.report(
                            ends.target.client().tenant(),
                            ends.link.name(),
                            "a link copies messages without their schema: " + PulsarLoop.explain(cause).reason);
                    return Future.succeededFuture();
                });
    }

    /** The owner's refusals may name its queues and limits. */
    private static <T> Future<T> ofOwner(Future<T> read) {
        return read.recover(cause -> Future.failedFuture(
                Refusal.of(ErrorCode.UNAVAILABLE, "the source's schemas cannot be read at the moment")));
    }
}
