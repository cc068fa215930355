package io.sluice.tenantmanager.directory;

import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.LinkView;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.rules.LinkRules;
import io.sluice.tenantmanager.control.shares.Link;
import io.sluice.tenantmanager.control.shares.Offer;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.List;

/**
 * Builds the {@link LinkView} of a link from the control state: whether it may copy now, and if not, why. A link copies
 * a stream of one tenant (the <em>owner</em>) into a queue of another (the <em>reader</em>), and needs the owner's
 * {@link Offer}. Safe for any thread.
 */
public record LinkViews(ControlState state) {
    /** This text must not reveal to the reader what has happened to the owner. */
    private static final String SOURCE_PAUSED = "the source is not available now: the link continues when it returns";

    public LinkView of(long readerId, Link link) {
        TenantRecord reader = state.tenant(readerId);
        QueuePart target = link.target().firstIn(reader);
        Link.Source source = link.source();
        Offer offer = state.shares().offerOf(link).orElse(null);
        if (reader == null || target == null || reader.suspended()) {
            String reason = target != null
                    ? "the tenant is suspended: ask the operator"
                    : "queue " + link.target().address() + " is deleted: undelete it, accept the offer into another"
                            + " queue, or remove the link";
            return inactive(readerId, link, -1, LinkView.State.PAUSED, reason);
        }
        int shard = target.group().shard();
        if (source == null || offer == null) {
            LinkView.State without = source == null ? LinkView.State.WAITING : LinkView.State.REVOKED;
            return inactive(readerId, link, shard, without, withoutOffer(reader, link));
        }
        long ownerId = source.ownerId();
        TenantRecord owner = state.tenant(ownerId);
        if (owner == null || owner.suspended() || offer.stream().firstIn(owner) == null) {
            return inactive(readerId, link, shard, LinkView.State.PAUSED, SOURCE_PAUSED);
        }
        LinkView.Course course = new LinkView.Course(
                new QueueAddress(offer.stream().group(), offer.stream().queue()),
                partitions(owner, offer, source),
                offer.id(),
                offer.filter(),
                new QueueAddress(link.target().group(), link.target().queue()),
                link.target().id(),
                source.aligned());
        return new LinkView(
                link.id(),
                link.slot(),
                readerId,
                link.name(),
                ownerId,
                offer.reader(),
                shard,
                LinkView.State.ACTIVE,
                "",
                course);
    }

    private LinkView inactive(long readerId, Link link, int shard, LinkView.State why, String reason) {
        Link.Source source = link.source();
        String offeredTo = state.shares().offerOf(link).map(Offer::reader).orElse("");
        long ownerId = source == null || offeredTo.isEmpty() ? 0 : source.ownerId();
        return new LinkView(
                link.id(), link.slot(), readerId, link.name(), ownerId, offeredTo, shard, why, reason, null);
    }

    private static List<LinkView.SourcePartition> partitions(TenantRecord owner, Offer offer, Link.Source source) {
        return owner.parts(offer.stream().group(), offer.stream().queue()).stream()
                .map(part -> new LinkView.SourcePartition(
                        part.queue().id(),
                        offsetOf(source.starts(), part.number()),
                        offsetOf(source.floors(), part.number())))
                .toList();
    }

    private static long offsetOf(List<Long> offsets, int partition) {
        return partition < offsets.size() ? offsets.get(partition) : 1;
    }

    private String withoutOffer(TenantRecord reader, Link link) {
        LinkRules.OpenOffer open = LinkRules.find(
                        state, reader.id(), link.owner(), new QueueAddress(link.group(), link.queue()))
                .orElse(null);
        if (open == null) {
            return link.source() == null
                    ? "there is no such offer yet: check the name, or ask the owner for the offer. An offer to an"
                            + " earlier tenant of this name must be revoked first"
                    : "the offer was revoked, or has ended with its stream: ask the owner for it, or remove the link";
        } else if (!LinkRules.fits(link, open)) {
            return "a new stream of this name is offered: accept the offer to copy that stream";
        }
        Refused obstacle = LinkRules.obstacle(state, reader, link, open);
        return obstacle == null ? "the offer is open now: accept it again" : obstacle.message();
    }
}
