package io.sluice.tenantmanager.control.rules;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.KeyFilter;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult.Change;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.ShareCommand;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.shares.Offer;
import io.sluice.tenantmanager.control.shares.SharedQueue;
import io.sluice.tenantmanager.control.shares.Shares;
import io.sluice.tenantmanager.control.shares.TenantShares;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Validates and applies the control commands that create, change and revoke offers. An {@link Offer} is the permission
 * of a stream's tenant (the <em>owner</em>) for another tenant (the <em>reader</em>) to copy that stream. The reader
 * accepts it by creating a <em>link</em>; those commands are passed to {@link LinkRules}.
 *
 * <p><em>Invariants:</em> no result reveals to a tenant whether another tenant exists, unless that other tenant has
 * made it an offer or has accepted one.
 */
public final class ShareRules {
    private ShareRules() {}

    public static @Nullable Refused decide(ChangeSet pending, ShareCommand command) {
        TenantRecord tenant = pending.state().tenant(command.tenant());
        if (tenant == null) {
            return TenantRules.noTenant(command.tenant());
        }
        pending.tenant = tenant;
        if (command instanceof ShareCommand.PutOffer put) {
            return putOffer(pending, tenant, put);
        } else if (command instanceof ShareCommand.RevokeOffer revoke) {
            return revoke(pending, tenant, revoke);
        } else if (command instanceof ShareCommand.PutLink put) {
            return LinkRules.put(pending, tenant, put);
        }
        return LinkRules.remove(pending, tenant, (ShareCommand.RemoveLink) command);
    }

    private static @Nullable Refused putOffer(ChangeSet pending, TenantRecord owner, ShareCommand.PutOffer put) {
        List<QueuePart> parts = owner.parts(put.group(), put.queue());
        Refused refused = check(owner, parts, put);
        if (refused != null) {
            return refused;
        }
        SharedQueue stream = SharedQueue.of(parts.get(0));
        TenantShares shares = withoutPredecessors(pending, owner, stream, put.reader());
        Offer before = shares.offers().stream()
                .filter(each ->
                        each.stream().id() == stream.id() && each.reader().equals(put.reader()))
                .findAny()
                .orElse(null);
        if (before == null && shares.offers().size() >= Bounds.OFFERS_PER_TENANT) {
            return Refused.quota("", "a tenant can have " + Bounds.OFFERS_PER_TENANT + " offers: revoke one first");
        }
        TenantRecord reader = pending.state().tenant(put.reader());
        long readerId = reader == null ? 0 : reader.id();
        Refused renamed = before == null ? refuseSecondOffer(pending.state().shares(), shares, stream, readerId) : null;
        if (renamed != null) {
            return renamed;
        }
        Offer offer = before == null
                ? new Offer(pending.nextId(), stream, put.reader(), readerId, KeyFilter.ALL, false, pending.timeMs())
                : before;
        offer = offer.withTerms(
                Objects.requireNonNullElse(put.filter(), offer.filter()),
                Objects.requireNonNullElse(put.history(), offer.history()));
        describe(pending, owner, before, offer);
        pending.shares.put(owner.id(), shares.with(offer));
        LinkRules.startWaiting(pending, owner, offer, put.extent());
        return null;
    }

    private static @Nullable Refused check(TenantRecord owner, List<QueuePart> parts, ShareCommand.PutOffer put) {
        String address = put.group() + "/" + put.queue();
        String filterProblem = put.filter() == null ? null : KeyFilter.problem(put.filter());
        if (parts.isEmpty() || parts.get(0).queue().role().hasOrigin()) {
            return Refused.notFound("tenant '" + owner.name() + "' has no queue " + address + ": `sluice queue list "
                    + owner.name() + "` shows its queues");
        } else if (parts.get(0).queue().form() != GroupForm.STREAM) {
            return Refused.conflict(
                    "",
                    "queue " + address + " has form " + parts.get(0).queue().form() + ", and only a stream can be"
                            + " offered: change its form to stream, or bind a stream to its exchange and offer that");
        } else if (put.reader().equals(owner.name())) {
            return Refused.invalid(
                    "reader", "a tenant needs no offer for its own stream: name another tenant, or add a subscription");
        }
        return filterProblem == null ? null : Refused.invalid("filter", filterProblem);
    }

    /**
     * Returns the owner's offers without those of soft-deleted streams that had this name. Neither tenant could tell
     * them from the new offer, and their link would wait for a stream that does not return.
     */
    private static TenantShares withoutPredecessors(
            ChangeSet pending, TenantRecord owner, SharedQueue stream, String reader) {
        TenantShares shares = pending.state().shares().of(owner.id());
        for (Offer offer :
                named(shares, new ShareCommand.RevokeOffer(owner.name(), stream.group(), stream.queue(), reader))) {
            if (offer.stream().id() != stream.id()) {
                shares = shares.without(offer);
                pending.changes.add(Change.delete(offer.describe() + " for the deleted stream of that name"));
            }
        }
        return shares;
    }

    /**
     * Refuses a second offer of a stream to a reader that accepted the first under another name, and was then renamed
     * by an undelete. Its link would go on using the first offer, so the new terms would have no effect.
     */
    private static @Nullable Refused refuseSecondOffer(
            Shares all, TenantShares own, SharedQueue stream, long readerId) {
        return own.offers().stream()
                .filter(each -> each.stream().id() == stream.id()
                        && each.readerId() == readerId
                        && all.linkOf(each).isPresent())
                .findAny()
                .map(each -> Refused.conflict(
                        "reader",
                        "that tenant has accepted the " + each.describe()
                                + " under its former name: change or revoke that offer"))
                .orElse(null);
    }

    private static void describe(ChangeSet pending, TenantRecord owner, @Nullable Offer before, Offer offer) {
        pending.created = before == null;
        if (before == null) {
            pending.changes.add(Change.create(offer.describe()));
        }
        String filter = before == null ? KeyFilter.ALL : before.filter();
        boolean history = before != null && before.history();
        if (!filter.equals(offer.filter())) {
            pending.changes.add(Change.update("filter of " + offer.describe(), filter, offer.filter()));
        }
        if (history != offer.history()) {
            pending.changes.add(Change.update(
                    "history of " + offer.describe(), String.valueOf(history), String.valueOf(offer.history())));
        }
        if (!pending.changes.isEmpty()) {
            String terms = "filter " + offer.filter() + (offer.history() ? ", with history" : "");
            notifyReader(pending, owner, offer, before == null ? "receive offer" : "receive changed offer", terms);
        }
    }

    private static @Nullable Refused revoke(ChangeSet pending, TenantRecord owner, ShareCommand.RevokeOffer revoke) {
        TenantShares shares = pending.state().shares().of(owner.id());
        List<Offer> offers = named(shares, revoke);
        for (Offer offer : offers) {
            shares = shares.without(offer);
            pending.changes.add(Change.delete(offer.describe()));
            notifyReader(pending, owner, offer, "lose offer", "revoked by its owner");
        }
        pending.shares.put(owner.id(), shares);
        return offers.isEmpty()
                ? Refused.notFound("there is no offer of " + revoke.group() + "/" + revoke.queue() + " to "
                        + revoke.reader() + ": `sluice share list " + owner.name() + "` shows the offers")
                : null;
    }

    /** Returns the offers that a revocation ends. Soft-deleted streams of that name may have some too. */
    public static List<Offer> named(TenantShares shares, ShareCommand.RevokeOffer revoke) {
        return shares.offers().stream()
                .filter(offer -> offer.stream().isNamed(revoke.group(), revoke.queue())
                        && offer.reader().equals(revoke.reader()))
                .toList();
    }

    private static void notifyReader(ChangeSet pending, TenantRecord owner, Offer offer, String action, String text) {
        TenantRecord reader = pending.state().tenant(offer.readerId());
        if (reader != null) {
            String target =
                    reader.name() + ":" + owner.name() + ":" + offer.stream().address();
            pending.notices.add(new ControlCommand.Note(action, target, text));
        }
    }
}
