package io.sluice.tenantmanager.control.rules;

import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.ControlResult.Reason;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.ShareCommand;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.shares.Link;
import io.sluice.tenantmanager.control.shares.Offer;
import io.sluice.tenantmanager.control.shares.SharedQueue;
import io.sluice.tenantmanager.control.shares.Shares;
import io.sluice.tenantmanager.control.shares.TenantShares;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates and applies the control commands that create and remove links, which {@link ShareRules} passes on. A
 * {@link Link} copies a stream of one tenant (the <em>owner</em>) into a queue of another (the <em>reader</em>). It
 * copies only after it has accepted the owner's {@link Offer}, and may be created earlier to wait for one.
 */
public final class LinkRules {
    private static final String INTO = "into";

    private LinkRules() {}

    /**
     * An offer that its reader can accept now.
     *
     * @param first partition 0 of its stream
     */
    public record OpenOffer(TenantRecord owner, Offer offer, QueuePart first) {
        /** Returns {@code OWNER:GROUP/QUEUE}. */
        public String name() {
            return owner.name() + ":" + offer.stream().address();
        }
    }

    /** Returns the owner's offers to this reader, except those whose stream is deleted. */
    public static Stream<OpenOffer> open(ControlState state, @Nullable TenantRecord owner, long readerId) {
        return owner == null
                ? Stream.empty()
                : state.shares().of(owner.id()).offers().stream()
                        .filter(offer -> offer.readerId() == readerId)
                        .flatMap(offer -> Stream.ofNullable(offer.stream().firstIn(owner))
                                .map(first -> new OpenOffer(owner, offer, first)));
    }

    /** Returns the offer that a link of this name would accept. */
    public static Optional<OpenOffer> find(ControlState state, long readerId, String owner, QueueAddress source) {
        return open(state, state.tenant(owner), readerId)
                .filter(each -> each.offer.stream().isNamed(source.group(), source.queue()))
                .findAny();
    }

    static @Nullable Refused put(ChangeSet pending, TenantRecord reader, ShareCommand.PutLink put) {
        ControlState state = pending.state();
        List<QueuePart> parts = reader.parts(put.into().group(), put.into().queue());
        Refused unsuitable = checkTarget(state, reader, put.into(), parts);
        if (unsuitable != null) {
            return unsuitable;
        }
        SharedQueue target = SharedQueue.of(parts.get(0));
        Link before = state.shares().of(reader.id()).link(put.link()).orElse(null);
        OpenOffer open = find(state, reader.id(), put.owner(), put.source()).orElse(null);
        Refused occupied = before == null ? null : refuseReplacement(state, reader, before, target, open);
        if (occupied != null) {
            return occupied;
        }
        Link link = before != null && before.target().id() == target.id() && (open == null || fits(before, open))
                ? before
                : create(pending, reader, put, target, before);
        if (link == null) {
            return Refused.quota("", "a tenant can have " + Bounds.LINKS_PER_TENANT + " links: remove one first");
        } else if (open == null) {
            return put.waits() || state.shares().offerOf(link).isPresent() ? null : noOffer(reader, put);
        } else if (link.hasOffer(open.offer)) {
            return null;
        }
        Refused refused = obstacle(state, reader, link, open);
        if (refused != null) {
            return refused;
        } else if (!start(pending, reader, link, open, put.extent())) {
            return new Refused(Reason.UNAVAILABLE, "", "the offer has just changed: send the request again");
        } else if (link.equals(before)) {
            pending.changes.add(Change.update(link.describe(), "without an offer", "accepted"));
        }
        return null;
    }

    private static Refused noOffer(TenantRecord reader, ShareCommand.PutLink put) {
        return Refused.notFound("tenant '" + reader.name() + "' has no offer of " + put.link()
                + ": `sluice share list " + reader.name() + "` shows its offers. Its owner can make one with"
                + " `sluice share offer " + put.owner() + " " + put.source() + " --to " + reader.name()
                + "`, after revoking any offer to an earlier tenant of that name");
    }

    /**
     * Refuses to replace a link whose target queue still exists, if the request names another target, or if the link
     * still copies an earlier stream of the same name.
     */
    private static @Nullable Refused refuseReplacement(
            ControlState state, TenantRecord reader, Link before, SharedQueue target, @Nullable OpenOffer open) {
        String remove = "first run `sluice share remove " + reader.name() + " " + before.name() + "`";
        Link.Source source = before.source();
        if (before.target().firstIn(reader) == null) {
            return null;
        } else if (before.target().id() != target.id()) {
            return Refused.conflict(
                    INTO,
                    before.name() + " is linked into " + before.target().address() + " already: read it from there, or "
                            + remove);
        }
        boolean copies = source != null
                && open(state, state.tenant(source.ownerId()), reader.id())
                        .anyMatch(each -> before.hasOffer(each.offer));
        return copies && open != null && !fits(before, open)
                ? Refused.conflict(
                        "",
                        "the link still copies the stream that had this name before: to copy the new one, " + remove)
                : null;
    }

    /**
     * Returns whether the link may use the offer. A link that has started is tied to its stream, because its stored
     * offsets would be wrong for another stream of the same name.
     */
    public static boolean fits(Link link, OpenOffer open) {
        Link.Source source = link.source();
        return source == null || source.streamId() == open.offer.stream().id();
    }

    /** Creates a link that has no offer yet. Returns null if the tenant has too many links. */
    private static @Nullable Link create(
            ChangeSet pending,
            TenantRecord reader,
            ShareCommand.PutLink put,
            SharedQueue target,
            @Nullable Link replaced) {
        TenantShares shares = pending.state().shares().of(reader.id());
        if (replaced != null) {
            shares = shares.without(replaced);
            pending.changes.add(Change.delete(replaced.describe()));
        }
        BitSet slots = new BitSet();
        shares.links().forEach(each -> slots.set(each.slot()));
        QueueAddress source = put.source();
        Link link = new Link(
                pending.nextId(),
                slots.nextClearBit(0),
                put.owner(),
                source.group(),
                source.queue(),
                target,
                pending.timeMs(),
                null);
        pending.created = true;
        pending.changes.add(Change.create(link.describe()));
        pending.shares.put(reader.id(), shares.with(link));
        return shares.links().size() < Bounds.LINKS_PER_TENANT ? link : null;
    }

    private static @Nullable Refused checkTarget(
            ControlState state, TenantRecord reader, QueueAddress into, List<QueuePart> parts) {
        if (Partitions.numberIn(into.group()) != Partitions.ALL) {
            return Refused.invalid(INTO, into + " is one partition: name the whole queue");
        } else if (parts.isEmpty() || parts.get(0).queue().role().hasOrigin()) {
            return Refused.notFound("tenant '" + reader.name() + "' has no queue " + into
                    + ": create the queue first, as a work queue, a topic or a stream");
        }
        String problem = ShareUpkeep.targetProblem(parts.get(0), state.tasks().values());
        return problem == null ? null : Refused.conflict(INTO, "queue " + into + " " + problem);
    }

    /** Returns why the link cannot accept the offer, or null. */
    public static @Nullable Refused obstacle(ControlState state, TenantRecord reader, Link link, OpenOffer open) {
        QueuePart target = link.target().firstIn(reader);
        String into = link.target().address();
        int sourceCount = open.first.queue().partitions();
        int targetCount = target == null ? 1 : target.queue().partitions();
        Link other = state.shares().linkOf(open.offer).orElse(link);
        if (other.id() != link.id() && !other.name().equals(link.name())) {
            return Refused.conflict(
                    "", "this offer is accepted already, under the stream's former name " + other.name());
        } else if (link.source() == null && targetCount != 1 && targetCount != sourceCount) {
            return Refused.conflict(
                    INTO,
                    "queue " + into + " has " + targetCount + " partitions, and " + open.name() + " has " + sourceCount
                            + ": use a queue with one partition, or with as many as the stream");
        }
        return state.shares()
                        .connects(
                                reader.id(),
                                link.target().id(),
                                open.offer.stream().id())
                ? Refused.conflict(
                        INTO,
                        "links carry the messages of " + into + " back into " + open.name()
                                + ", so they would circle for ever: accept the offer into another queue")
                : null;
    }

    /**
     * Starts the link that waits for this offer, unless something prevents that. No such obstacle is revealed to the
     * owner.
     */
    static void startWaiting(ChangeSet pending, TenantRecord owner, Offer offer, ShareCommand.@Nullable Extent extent) {
        ControlState state = pending.state();
        // The reader may be soft-deleted. Its link then continues after an undelete.
        TenantRecord reader = ShareUpkeep.record(state, offer.readerId());
        if (reader == null || state.shares().linkOf(offer).isPresent()) {
            return;
        }
        OpenOffer open = new OpenOffer(
                owner, offer, Objects.requireNonNull(offer.stream().firstIn(owner)));
        state.shares().of(reader.id()).links().stream()
                // A link that has never started needs its target queue, which decides how partitions are mapped.
                .filter(link -> link.source() == null
                        ? link.name().equals(open.name()) && link.target().firstIn(reader) != null
                        : fits(link, open))
                .filter(link -> state.shares().offerOf(link).isEmpty() && obstacle(state, reader, link, open) == null)
                .findFirst()
                .ifPresent(link -> start(pending, reader, link, open, extent));
    }

    /**
     * Ties the link to the offer, and sets its start offsets from {@code extent}. Returns false, and changes nothing,
     * if that extent is missing or was measured on another stream.
     */
    private static boolean start(
            ChangeSet pending, TenantRecord reader, Link link, OpenOffer open, ShareCommand.@Nullable Extent extent) {
        Offer offer = open.offer;
        if (extent == null || extent.streamId() != offer.stream().id()) {
            return false;
        }
        Link.Source earlier = link.source();
        List<Long> starts = offer.history() ? extent.firsts() : extent.ends();
        List<Long> floors = List.of();
        QueuePart target = link.target().firstIn(reader);
        boolean aligned = target != null && target.queue().partitions() > 1;
        if (earlier != null) {
            floors = offer.history() ? earlier.floors() : extent.ends();
            starts = earlier.starts();
            // As in ShareUpkeep: the target may have grown while the link had no offer.
            aligned = earlier.aligned() || aligned && open.first.queue().partitions() == 1;
        }
        long ownerId = open.owner.id();
        TenantShares shares = pending.shares.getOrDefault(
                reader.id(), pending.state().shares().of(reader.id()));
        Link started =
                link.withSource(new Link.Source(ownerId, extent.streamId(), offer.id(), starts, floors, aligned));
        pending.shares.put(reader.id(), shares.with(started));

        notifyOwner(pending, open.owner, offer, "accept offer");
        return true;
    }

    static @Nullable Refused remove(ChangeSet pending, TenantRecord reader, ShareCommand.RemoveLink remove) {
        Shares all = pending.state().shares();
        Link link = all.of(reader.id()).link(remove.link()).orElse(null);
        if (link == null) {
            return noLink(reader, remove.link());
        }
        pending.shares.put(reader.id(), all.of(reader.id()).without(link));
        pending.changes.add(Change.delete(link.describe()));
        Link.Source source = link.source();
        TenantRecord owner = source == null ? null : pending.state().tenant(source.ownerId());
        if (owner != null) {
            all.offerOf(link).ifPresent(offer -> notifyOwner(pending, owner, offer, "leave offer"));
        }
        return null;
    }

    public static Refused noLink(TenantRecord reader, String name) {
        return Refused.notFound("tenant '" + reader.name() + "' has no link from " + name + ": `sluice share list "
                + reader.name() + "` shows its links");
    }

    private static void notifyOwner(ChangeSet pending, TenantRecord owner, Offer offer, String action) {
        String target = owner.name() + ":" + offer.stream().address();
        pending.notices.add(new ControlCommand.Note(action, target, "by tenant " + offer.reader()));
    }
}
