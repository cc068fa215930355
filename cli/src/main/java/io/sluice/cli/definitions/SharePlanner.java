package io.sluice.cli.definitions;

import static io.sluice.cli.definitions.DeclaredShares.LINKS;
import static io.sluice.cli.definitions.DeclaredShares.OFFERS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.definitions.ApplyPlanner.Step;
import io.sluice.cli.definitions.DeclaredShares.Link;
import io.sluice.cli.definitions.DeclaredShares.Offer;
import io.sluice.cli.options.Addresses;
import io.sluice.cli.shares.ShareAddresses;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.Printer;
import io.sluice.protocol.KeyFilter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Plans the offers and links of one tenant. It asks the server only about the lists that the document has. */
final class SharePlanner {
    private static final Set<String> IDLE_STATES = Set.of("waiting", "revoked", "paused");

    private final DroppingRequests requests;
    private final AdminApi api;
    private final String tenant;
    private final JsonNode before;
    private final JsonNode wanted;
    private final DeclaredShares declared;

    /** The present offers and links by name, except for those whose queues are deleted. */
    private final Map<String, JsonNode> present = new HashMap<>();

    /** The offers to this tenant by source. */
    private final Map<String, JsonNode> received = new HashMap<>();

    /** The offers and links to prune by name, including the links that get another target. */
    private final Map<String, Pruned> pruned = new LinkedHashMap<>();

    /** The changes by which this run deletes groups and queues, as the server words them. */
    private final Set<String> deletions = new HashSet<>();

    /**
     * An offer or link to remove.
     *
     * @param id its name in {@code assume.unshared}
     * @param queue the offered stream, or the link's target
     */
    private record Pruned(String id, String queue, String path) {}

    /** @param before the tenant's present definition; missing if the tenant is new */
    SharePlanner(DroppingRequests requests, String tenant, JsonNode before, JsonNode wanted, boolean prune) {
        this.requests = requests;
        this.api = requests.api();
        this.tenant = tenant;
        this.before = before;
        this.wanted = wanted;
        this.declared = DeclaredShares.of(wanted);
        if (!wanted.has(OFFERS) && !wanted.has(LINKS)) {
            return;
        }
        if (requests.assumptions().areSupported()) {
            readOffers(prune);
            readLinks(prune);
        } else if (!declared.offers().isEmpty() || !declared.links().isEmpty()) {
            throw new CliException("offers and links need format 6: upgrade the cluster, or leave them out");
        }
    }

    private JsonNode fetch(String list) {
        return wanted.has(list) && !before.isMissingNode()
                ? DeclaredShares.fetch(api, tenant, list)
                : AdminApi.JSON.missingNode();
    }

    private void readOffers(boolean prune) {
        for (JsonNode view : fetch(OFFERS).path(OFFERS)) {
            Offer offer = Offer.of(view);
            if (!DeclaredShares.hasDeletedQueue(view)) {
                present.put(offer.name(), view);
            }
            if (prune && !declared.offers().containsKey(offer.name())) {
                pruned.put(offer.name(), new Pruned(offer.stream() + "/" + offer.to(), offer.stream(), path(offer)));
            }
        }
    }

    private void readLinks(boolean prune) {
        JsonNode response = fetch(LINKS);
        for (JsonNode offer : response.path("received")) {
            received.put(offer.path("source").asText(), offer);
        }
        for (JsonNode view : response.path(LINKS)) {
            Link link = Link.of(view);
            Link entry = declared.links().get(link.name());
            if (!DeclaredShares.hasDeletedQueue(view)) {
                present.put(link.name(), view);
            }
            // The server itself replaces a link whose target is deleted.
            if (prune && (entry == null || !entry.equals(link) && present.containsKey(link.name()))) {
                pruned.put(link.name(), new Pruned(link.source(), link.into(), path(link)));
            }
        }
    }

    private String path(Offer offer) {
        return ShareAddresses.offerPath(tenant, offer.stream(), offer.to());
    }

    private String path(Link link) {
        return ShareAddresses.linkPath(tenant, link.source());
    }

    /** Returns the pruned offers and links, which the dry run of the tenant's definition must treat as removed. */
    Set<String> unshared() {
        return pruned.values().stream().map(Pruned::id).collect(Collectors.toSet());
    }

    /**
     * Plans all requests. Call it once.
     *
     * @param tenantSteps the tenant's other requests, around which the removals are inserted
     * @param later gets the new and changed offers and links
     */
    void plan(List<Step> tenantSteps, ShareSteps later) {
        for (Step step : tenantSteps) {
            if (step.preview().at("/changes/0/op").asText().equals("delete")) {
                deletions.add(step.preview().at("/changes/0/what").asText());
            }
        }
        int earlyCount = 0;
        for (Pruned each : pruned.values()) {
            if (isDeletedByRun(each.queue())) {
                tenantSteps.add(removeAfterItsQueue(each.path()));
            } else {
                tenantSteps.add(earlyCount++, remove(each.path()));
            }
        }
        declared.offers().forEach((name, offer) -> naming(name, () -> planOffer(offer, tenantSteps, later)));
        declared.links().forEach((name, link) -> naming(name, () -> planLink(link, later)));
    }

    private static void naming(String name, Runnable check) {
        try {
            check.run();
        } catch (CliException e) {
            throw new CliException(Printer.plain(name + ": " + e.getMessage()));
        }
    }

    private boolean isDeletedByRun(String queue) {
        return deletions.contains("queue " + queue) || deletions.contains("group " + Addresses.split(queue)[0]);
    }

    private Step remove(String path) {
        JsonNode preview = api.delete(path + "?dryRun=true");
        String guarded = requests.safe().guarded(path, preview);
        return new Step("tenant", tenant, preview, () -> api.delete(guarded));
    }

    /** The deletion of the queue counts the offer or link as use, so the queue's allowance is enough. */
    private Step removeAfterItsQueue(String path) {
        ObjectNode preview = ((ObjectNode) api.delete(path + "?dryRun=true")).retain("changes");
        return new Step("tenant", tenant, preview, () -> {
            try {
                return api.delete(path);
            } catch (CliException e) {
                // An offer ends by itself if its stream gets no grace period.
                if (!e.isNotFound()) {
                    throw e;
                }
                return preview;
            }
        });
    }

    private void planOffer(Offer offer, List<Step> tenantSteps, ShareSteps later) {
        QueueShape stream = shapeAfterRun(offer.stream());
        if (!stream.form().equals("stream")) {
            throw new CliException("queue " + offer.stream() + " has the queue type " + stream.form()
                    + ", and only a stream can be offered: declare it with `form: stream`, or leave out the offer");
        } else if (offer.to().equals(tenant)) {
            throw new CliException("a tenant needs no offer for its own stream: name another tenant");
        }
        JsonNode known = present.get(offer.name());
        if (known != null && Offer.of(known).equals(offer)) {
            return;
        }
        ObjectNode body =
                AdminApi.JSON.createObjectNode().put("filter", offer.filter()).put("history", offer.history());
        boolean isAhead = !stream.equals(QueueShape.in(before, offer.stream()));
        Step step = put(path(offer), body, isAhead, () -> creationOf(offer));
        if (known != null && !offer.filter().equals(KeyFilter.ALL)) {
            // The same run may route messages into the stream that the new filter is to keep from the reader.
            tenantSteps.add(0, step);
        } else {
            later.addOffer(new ShareSteps.Route(tenant + ":" + offer.stream(), offer.to()), step);
        }
    }

    private static ObjectNode creationOf(Offer offer) {
        ObjectNode preview = ApplyPlanner.change("create", offer.name());
        if (!offer.filter().equals(KeyFilter.ALL)) {
            addUpdate(preview, "filter of " + offer.name(), KeyFilter.ALL, offer.filter());
        }
        if (offer.history()) {
            addUpdate(preview, "history of " + offer.name(), "false", "true");
        }
        return preview;
    }

    private static void addUpdate(ObjectNode preview, String what, String from, String to) {
        ObjectNode change = preview.withArray("changes").addObject();
        change.put("op", "update").put("what", what).put("from", from).put("to", to);
    }

    private void planLink(Link link, ShareSteps later) {
        QueueShape target = shapeAfterRun(link.into());
        if (target.form().equals("state") || target.inMemory()) {
            throw new CliException("queue " + link.into() + " cannot get the messages of a link: use a work queue, a"
                    + " topic or a stream in a queue group on disk");
        }
        ShareSteps.Route route = new ShareSteps.Route(link.source(), tenant);
        boolean isReplaced = pruned.containsKey(link.name());
        JsonNode offer = received.get(link.source());
        // The dry run of a replacement stops at the old link, which would be removed before the new one is refused.
        if (isReplaced
                && offer != null
                && target.partitions() != 1
                && target.partitions() != offer.path("partitions").asInt()) {
            throw new CliException("queue " + link.into() + " has " + target.partitions()
                    + " partitions, and the stream has " + offer.path("partitions")
                    + ": use a queue with one partition, or with as many as the stream");
        }
        JsonNode known = isReplaced ? null : present.get(link.name());
        if (known != null && !Link.of(known).equals(link)) {
            throw new CliException("it copies into " + Link.of(known).into() + ", and a link cannot change its target:"
                    + " add --prune to replace it with a new link, which does not continue at its position");
        } else if (known != null && (offer == null || offer.path("accepted").asBoolean())) {
            String state = known.path("state").asText();
            if (IDLE_STATES.contains(state)) {
                later.addIdleLink(
                        route, "the " + link.name() + " is " + state + ": " + Printer.text(known.path("reason")));
            }
            return;
        }
        ObjectNode body = AdminApi.JSON.createObjectNode().put("into", link.into());
        boolean isAhead = isReplaced || !target.equals(QueueShape.in(before, link.into()));
        later.addLink(route, put(path(link) + "?wait=true", body, isAhead, () -> creationOf(link)));
    }

    private ObjectNode creationOf(Link link) {
        ObjectNode preview = ApplyPlanner.change("create", link.name() + " into " + link.into());
        if (!received.containsKey(link.source())) {
            preview.withArray("warnings").add(ShareSteps.NO_OFFER + link.source() + " now: the link waits for it");
        }
        return preview;
    }

    private QueueShape shapeAfterRun(String queue) {
        QueueShape shape = QueueShape.after(before, wanted, queue);
        if (shape == null || isDeletedByRun(queue)) {
            throw new CliException(
                    "the tenant will have no queue " + queue + ": correct the name, or declare the queue");
        }
        return shape;
    }

    /**
     * Plans the request for one offer or link.
     *
     * @param isAhead whether the request needs earlier requests of this run. Its dry run then checks only permissions
     *     for sure
     * @param expected its changes, if the dry run cannot tell them
     */
    private Step put(String path, ObjectNode body, boolean isAhead, Supplier<ObjectNode> expected) {
        JsonNode preview;
        try {
            preview = api.put(ApplyPlanner.with(path, "dryRun=true"), body);
        } catch (CliException e) {
            if (!isAhead || !(e.isNotFound() || e.isConflict())) {
                throw e;
            }
            preview = expected.get();
        }
        return new Step("tenant", tenant, preview, sender(api, requests.safe().guarded(path, preview), body));
    }

    /** Is static, so that a step does not keep the tenant's documents in the heap. */
    private static Supplier<JsonNode> sender(AdminApi api, String path, JsonNode body) {
        return () -> {
            ObjectNode response = (ObjectNode) api.put(path, body);
            // Otherwise the run would print the warnings of the dry run, which may be outdated.
            return response.has("warnings") ? response : response.set("warnings", response.arrayNode());
        };
    }
}
