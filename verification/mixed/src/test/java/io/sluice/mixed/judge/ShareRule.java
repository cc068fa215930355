package io.sluice.mixed.judge;

import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Nodes;
import io.sluice.mixed.run.Operation;
import io.sluice.mixed.run.Reply;
import io.sluice.mixed.run.Result;
import io.sluice.mixed.run.Target;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The links from one tenant to the other copy each covered message once, in its partition's order, and nothing else.
 * Any operation may change a source. Each target is a stream in {@link #GROUP}, to which no client publishes.
 *
 * <p><em>Confined to:</em> the test's thread.
 */
public final class ShareRule {
    public static final String GROUP = "copies";

    private static final Set<String> WITH_OFFER = Set.of("starting", "running", "stalled");
    private static final Set<String> WITHOUT_OFFER = Set.of("waiting", "revoked");

    private final Nodes nodes;
    private final Judge owner;
    private final Judge reader;
    /** The last request for each offer that is not revoked. */
    private final Map<Target, JsonObject> offers = new HashMap<>();

    private final Map<Target, LinkCopy> links = new LinkedHashMap<>();
    /** The groups that may have offers under other names or terms than {@link #offers} has. */
    private final Set<String> doubtfulGroups = new HashSet<>();

    public ShareRule(Nodes nodes, Judge owner, Judge reader) {
        this.nodes = nodes;
        this.owner = owner;
        this.reader = reader;
    }

    public static Target targetOf(Target source) {
        return new Target(GROUP, source.group() + "-" + source.queue());
    }

    /** Returns the link as its tenant's list shows it, or an empty object. */
    public JsonObject view(int node, Target source) {
        String name = owner.tenant().name() + ":" + source;
        return Reply.rows(nodes.read(node, reader.tenant().path() + "/links"), "links").stream()
                .filter(link -> link.getString("source").equals(name))
                .findAny()
                .orElseGet(JsonObject::new);
    }

    /** Compares all links with their sources. Returns whether there was a copied message to compare. */
    public boolean compare(int node) {
        links.values().forEach(link -> awaitCopies(node, link));
        return links.values().stream()
                .anyMatch(link -> !link.inDoubt && !link.copies().isEmpty());
    }

    private void awaitCopies(int node, LinkCopy link) {
        if (!Eventually.holdsWithin(Nodes.PATIENCE, () -> look(node, link).isEmpty())) {
            throw new Finding(
                    Finding.Rule.SHARES,
                    "not copied: " + look(node, link) + " of " + link.source + "; " + view(node, link.source));
        }
    }

    /** Returns the messages that are still to come. */
    private List<String> look(int node, LinkCopy link) {
        JsonObject view = view(node, link.source);
        String state = view.getString("state", "");
        List<QueueState.Stored> target = view.isEmpty() ? null : reader.copies(node, targetOf(link.source));
        // The link of a deleted target is paused, and another queue may have the target's name.
        if (target == null || state.equals("paused") && !link.continuesIn(target)) {
            return List.of();
        }
        link.see(target);
        link.copies().forEach(copy -> owner.transactions().shown(copy.id(), "the link from " + link.source));
        if (WITHOUT_OFFER.contains(state)) {
            link.changeFilter(null);
        }
        Census census = link.inDoubt || !WITH_OFFER.contains(state) ? null : owner.current(node);
        QueueState stream = census == null ? null : census.queues().get(link.source);
        if (stream == null) {
            return List.of();
        } else if (!link.hasOffer()) {
            throw new Finding(Finding.Rule.SHARES, "a link without an offer is active: " + view);
        }
        link.compare(stream);
        boolean refused = !Reply.rows(view, "blocked").isEmpty() || reader.hasStorageQuota();
        return refused || stream.figures().getBoolean("paused", false) ? List.of() : link.lacking(stream);
    }

    /** Performs a request that changes the offer or the link of the operation's queue, and follows its outcome. */
    public Result change(Operation operation, Supplier<Result> request) {
        int node = operation.node();
        Target source = operation.target();
        LinkCopy link = links.get(source);
        if (link != null) {
            awaitCopies(node, link);
        }
        Census census = owner.current(node);
        QueueState stream = census == null ? null : census.queues().get(source);
        List<QueueState.Stored> target = reader.copies(node, targetOf(source));
        Result result = request.get();
        if (result.outcome() == Result.Outcome.UNKNOWN) {
            doubt(source.group());
        } else if (result.done() && !operation.object("query").containsKey("dryRun")) {
            follow(operation, result.answer(), target);
            startIfOffered(node, source, stream);
        }
        return result;
    }

    private void follow(Operation operation, JsonObject answer, @Nullable List<QueueState.Stored> target) {
        Target source = operation.target();
        LinkCopy link = links.get(source);
        boolean created =
                Reply.rows(answer, "changes").stream().anyMatch(change -> "create".equals(change.getString("op")));
        switch (operation.name()) {
            case "putOffer" -> {
                offers.put(source, operation.object("body"));
                if (link != null) {
                    // If a link has an offer already, that is of a deleted stream with the same name.
                    link.inDoubt |= created && link.hasOffer();
                    link.changeFilter(operation.object("body").getString("filter"));
                }
            }
            case "revokeOffer" -> {
                offers.remove(source);
                if (link != null) {
                    link.changeFilter(null);
                    awaitRevocation(source);
                }
            }
            case "putLink" -> {
                if (created) {
                    links.compute(
                            source,
                            (any, replaced) -> target == null ? null : new LinkCopy(source, owner.ledger(), target));
                }
            }
            case "removeLink" -> links.remove(source);
            default -> {
                if (link != null) {
                    link.skippedCount++;
                }
            }
        }
    }

    /** The nodes apply a change one after the other. */
    private void awaitRevocation(Target source) {
        Eventually.holdsWithin(
                Nodes.PATIENCE,
                () -> links.get(source).inDoubt
                        || IntStream.range(0, nodes.count())
                                .noneMatch(node ->
                                        WITH_OFFER.contains(view(node, source).getString("state", ""))));
    }

    private void startIfOffered(int node, Target source, @Nullable QueueState before) {
        LinkCopy link = links.get(source);
        JsonObject terms = offers.get(source);
        if (link == null || link.hasOffer()) {
            return;
        } else if (terms == null) {
            link.inDoubt |= doubtfulGroups.contains(source.group());
            return;
        }
        String state = view(node, source).getString("state", "");
        if (WITH_OFFER.contains(state) && before != null) {
            link.start(terms.getString("filter"), terms.getBoolean("history"), before.messages());
        } else if (!WITHOUT_OFFER.contains(state)) {
            link.inDoubt = true;
        }
    }

    /** Follows any other change of the owner. An undeletion can give a stream another name. */
    public void ownerChanged(Operation operation, Result result) {
        JsonObject query = operation.object("query");
        if (result.outcome() != Result.Outcome.REFUSED && query.containsKey("as")) {
            doubt(operation.text("group"));
            doubt(query.getString("as"));
        }
    }

    private void doubt(String group) {
        doubtfulGroups.add(group);
        offers.keySet().removeIf(stream -> stream.group().equals(group));
        links.values().forEach(link -> link.inDoubt |= link.source.group().equals(group));
    }
}
