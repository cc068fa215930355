package io.sluice.tenantmanager.service.inuse;

import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ShareCommand;
import io.sluice.tenantmanager.control.rules.ShareRules;
import io.sluice.tenantmanager.control.shares.Offer;
import io.sluice.tenantmanager.control.shares.SharedQueue;
import io.sluice.tenantmanager.control.shares.Shares;
import io.sluice.tenantmanager.control.shares.TenantShares;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.forecast.UseFinding;
import io.sluice.tenantmanager.service.inuse.ShardUseSearch.SearchStep;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the sharing between tenants that a change would stop, so that {@code --safe} can refuse the change. An
 * <em>offer</em> lets another tenant copy a stream. That tenant accepts it by creating a <em>link</em>, which copies
 * the stream into one of its queues. An accepted offer and its link count as in use, however idle they are.
 */
record ShareUses(Shares shares, TenantRecord tenant) {
    /**
     * Returns the findings for a command that revokes or changes an offer, or removes or replaces a link.
     *
     * @param done the command's preview, which shows whether a new link replaces an existing one
     */
    Removal of(ShareCommand command, ControlResult.Done done) {
        boolean removesLink =
                command instanceof ShareCommand.RemoveLink || command instanceof ShareCommand.PutLink && done.created();
        TenantShares own = shares.of(tenant.id());
        Stream<UseFinding> uses = Stream.empty();
        if (command instanceof ShareCommand.RevokeOffer revoke) {
            uses = ShareRules.named(own, revoke).stream().flatMap(offer -> ofOffer(offer, offer.describe()));
        } else if (command instanceof ShareCommand.PutOffer put && put.filter() != null) {
            // A wider filter counts too, since messages that the reader has copied cannot be taken back.
            uses = own.offers().stream()
                    .filter(offer -> offer.stream().isNamed(put.group(), put.queue())
                            && offer.reader().equals(put.reader())
                            && offer.stream().firstIn(tenant) != null
                            && !offer.filter().equals(put.filter()))
                    .flatMap(offer -> ofOffer(offer, "the filter of the " + offer.describe()));
        } else if (removesLink) {
            uses = own.link(linkName(command)).stream()
                    .filter(link -> shares.offerOf(link).isPresent())
                    .map(link -> UseFinding.found(
                            ItemNames.of("link", tenant.name(), link.owner(), link.group(), link.queue()),
                            link.describe(),
                            "it has an offer, and its position would be lost"));
        }
        List<UseFinding> found = uses.toList();
        return new Removal(tenant.name(), "", requester -> Future.succeededFuture(found));
    }

    private static String linkName(ShareCommand command) {
        return command instanceof ShareCommand.PutLink put ? put.link() : ((ShareCommand.RemoveLink) command).link();
    }

    private Stream<UseFinding> ofOffer(Offer offer, String subject) {
        String item = ItemNames.of(
                "offer", tenant.name(), offer.stream().group(), offer.stream().queue(), offer.reader());
        return shares.linkOf(offer).stream()
                .map(link -> UseFinding.found(item, subject, "tenant " + offer.reader() + " has accepted it"));
    }

    /** Looks for the first offer or link that the deletion of these queues would stop. */
    SearchStep ofDeletion(String item, String subject, Predicate<SharedQueue> deleted) {
        TenantShares own = shares.of(tenant.id());
        Predicate<SharedQueue> stops = deleted.and(queue -> queue.firstIn(tenant) != null);
        Stream<String> offers = own.offers().stream()
                .filter(offer ->
                        stops.test(offer.stream()) && shares.linkOf(offer).isPresent())
                .map(offer -> "the " + offer.describe() + " is accepted");
        Stream<String> links = own.links().stream()
                .filter(link ->
                        stops.test(link.target()) && shares.offerOf(link).isPresent())
                .map(link -> "the " + link.describe() + " copies into it");
        List<UseFinding> found = Stream.concat(offers, links)
                .limit(1)
                .map(evidence -> UseFinding.found(item, subject, evidence))
                .toList();
        return () -> Future.succeededFuture(found);
    }
}
