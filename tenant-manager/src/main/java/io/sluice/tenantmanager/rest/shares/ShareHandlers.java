package io.sluice.tenantmanager.rest.shares;

import io.sluice.metrics.FilterSyntax;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.KeyFilter;
import io.sluice.protocol.QueueAddress;
import io.sluice.queuegroups.api.QueueReports.Report;
import io.sluice.queuegroups.api.command.LinkStep;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.ShareCommand;
import io.sluice.tenantmanager.control.rules.LinkRules;
import io.sluice.tenantmanager.control.shares.Link;
import io.sluice.tenantmanager.control.shares.Offer;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.lists.LinkList;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.rest.request.Views;
import io.sluice.tenantmanager.service.inspect.PartitionCalls;
import io.sluice.tenantmanager.spi.DataShards;
import io.sluice.tenantmanager.spi.LinkStatus;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Handles the requests by which tenants share streams. A stream's owner makes an <em>offer</em> to another tenant, the
 * reader. The reader accepts it by creating a <em>link</em>, which continuously copies the stream's messages into one
 * of the reader's queues.
 *
 * @param running collects the status of links from the nodes that run them
 */
public record ShareHandlers(ControlState state, ChangeResponder changes, DataShards shards, LinkList running) {
    /**
     * Limits the list of offers that a tenant has received, since every other tenant may make some. An offer that is
     * not listed can still be accepted.
     */
    private static final int MAX_RECEIVED = 1_000;

    public void addTo(Map<String, Consumer<Request>> handlers) {
        handlers.put("listOffers", this::listOffers);
        handlers.put("putOffer", this::putOffer);
        handlers.put("revokeOffer", this::revokeOffer);
        handlers.put("listLinks", this::listLinks);
        handlers.put("putLink", this::putLink);
        handlers.put("removeLink", this::removeLink);
        handlers.put("skipLinkMessage", this::skip);
    }

    private void listOffers(Request request) {
        long ownerId = request.tenant(state).id();
        List<Offer> offers = state.shares().of(ownerId).offers();
        List<Link> links = offers.stream()
                .flatMap(offer -> state.shares().linkOf(offer).stream())
                .toList();
        respond(
                request,
                links,
                views -> JsonObject.of("offers", Views.array(offers, offer -> views.offer(ownerId, offer))));
    }

    private void listLinks(Request request) {
        long readerId = request.tenant(state).id();
        List<Link> links = state.shares().of(readerId).links();
        List<LinkRules.OpenOffer> received = state.shares().all().keySet().stream()
                .flatMap(ownerId -> LinkRules.open(state, state.tenant(ownerId), readerId))
                .sorted(Comparator.comparing(LinkRules.OpenOffer::name))
                .limit(MAX_RECEIVED)
                .toList();
        respond(
                request,
                links,
                views -> JsonObject.of("links", Views.array(links, link -> views.link(readerId, link)))
                        .put("received", Views.array(received, views::received)));
    }

    private void respond(Request request, List<Link> links, Function<ShareViews, JsonObject> body) {
        running.find(links.stream().map(Link::id).toList())
                .onSuccess(statuses -> request.answer(200, () -> body.apply(new ShareViews(state, statuses))))
                .onFailure(request::fail);
    }

    private void putOffer(Request request) {
        TenantRecord owner = request.tenant(state);
        String group = request.path("group");
        String queue = request.path("queue");
        String reader = request.path("reader");
        JsonObject body = request.body();
        String filter = body.getString("filter", KeyFilter.ALL);
        FilterSyntax.ignored(filter).forEach(setting -> request.reportIgnored(setting, group + "/" + queue));
        withExtent(request, owner.parts(group, queue), extent -> {
            ShareCommand.PutOffer put = new ShareCommand.PutOffer(
                    owner.name(), group, queue, reader, body.getString("filter"), body.getBoolean("history"), extent);
            changes.run(
                    request,
                    put,
                    done -> shown(
                            "offer",
                            state.shares().of(owner.id()).offers().stream()
                                    .filter(offer -> offer.stream().isNamed(group, queue)
                                            && offer.reader().equals(reader))
                                    .reduce((earlier, later) -> later)
                                    .map(offer -> new ShareViews(state, Map.of()).offer(owner.id(), offer))));
        });
    }

    /** Returns a response with the item, or an empty one if another request has already removed the item. */
    private static JsonObject shown(String field, Optional<JsonObject> item) {
        return item.map(view -> JsonObject.of(field, view)).orElseGet(JsonObject::new);
    }

    private void revokeOffer(Request request) {
        ShareCommand.RevokeOffer revoke = new ShareCommand.RevokeOffer(
                request.tenant(state).name(), request.path("group"), request.path("queue"), request.path("reader"));
        changes.run(request, revoke, done -> new JsonObject());
    }

    private void putLink(Request request) {
        TenantRecord reader = request.tenant(state);
        String owner = request.path("owner");
        QueueAddress source = new QueueAddress(request.path("group"), request.path("queue"));
        String target = request.body().getString("into");
        QueueAddress into = QueueAddress.parse(target);
        if (into == null) {
            throw Declined.invalid("into", String.valueOf(QueueAddress.problem(target)));
        }
        Optional<LinkRules.OpenOffer> open = LinkRules.find(state, reader.id(), owner, source);
        List<QueuePart> parts = open.map(each -> each.owner().parts(source.group(), source.queue()))
                .orElse(List.of());
        boolean waits = request.isTrue("wait");
        if (open.isEmpty() && waits) {
            request.warn("there is no offer of " + owner + ":" + source + " now: the link waits for it");
        }
        warnOfTopic(request, reader, into);
        withExtent(request, parts, extent -> {
            ShareCommand.PutLink put = new ShareCommand.PutLink(reader.name(), owner, source, into, waits, extent);
            changes.run(
                    request,
                    put,
                    done -> shown(
                            "link",
                            state.shares()
                                    .of(reader.id())
                                    .link(put.link())
                                    .map(link -> new ShareViews(state, Map.of()).link(reader.id(), link))));
        });
    }

    private static void warnOfTopic(Request request, TenantRecord reader, QueueAddress into) {
        List<QueuePart> parts = reader.parts(into.group(), into.queue());
        QueueRecord target = parts.isEmpty() ? null : parts.get(0).queue();
        if (target != null
                && target.form() == GroupForm.TOPIC
                && target.declaredSubscriptions().isEmpty()) {
            request.warn("topic " + into + " declares no subscription, and drops the messages that arrive while it has"
                    + " none: subscribe first, or use a stream");
        }
    }

    /**
     * Looks up the first and next offset of each partition of a stream, and calls {@code next} with them. It calls it
     * with null if the queue does not exist or is not a stream.
     */
    private void withExtent(Request request, List<QueuePart> parts, Consumer<ShareCommand.@Nullable Extent> next) {
        if (parts.isEmpty() || parts.get(0).queue().form() != GroupForm.STREAM) {
            next.accept(null);
            return;
        }
        PartitionCalls.each(
                        parts,
                        part -> shards.stats(
                                part.group().shard(),
                                part.group().id(),
                                part.queue().id()))
                .map(reports -> new ShareCommand.Extent(
                        parts.get(0).queue().id(), offsets(reports, "firstOffset"), offsets(reports, "nextOffset")))
                .onSuccess(extent -> request.handle(again -> next.accept(extent)))
                .onFailure(failure -> request.refuse(Problem.unavailable(
                        "the stream did not respond, and nothing was changed: send the request again")));
    }

    private static List<Long> offsets(List<Report> reports, String figure) {
        return reports.stream()
                .map(report -> Objects.requireNonNull(report.details().figures().get(figure), figure))
                .toList();
    }

    private static String linkName(Request request) {
        return request.path("owner") + ":" + request.path("group") + "/" + request.path("queue");
    }

    private void removeLink(Request request) {
        ShareCommand.RemoveLink remove =
                new ShareCommand.RemoveLink(request.tenant(state).name(), linkName(request));
        changes.run(request, remove, done -> new JsonObject());
    }

    /**
     * Skips the message at which a link is stalled. Only a message that the target has refused can be skipped, so a
     * retry drops no other message.
     */
    private void skip(Request request) {
        TenantRecord reader = request.tenant(state);
        String name = linkName(request);
        Link link = state.shares()
                .of(reader.id())
                .link(name)
                .orElseThrow(() -> new Declined(Problem.of(LinkRules.noLink(reader, name))));
        Refused forbidden = request.requester()
                .refusalToManage(link.target().group(), link.target().queue());
        if (forbidden != null) {
            throw new Declined(Problem.of(forbidden));
        }
        int partition = request.body().getInteger("partition", 0);
        long offset = request.body().getLong("offset");
        running.find(List.of(link.id()))
                .map(statuses -> Stream.ofNullable(statuses.get(link.id()))
                        .flatMap(status -> status.blocked().stream())
                        .filter(each -> each.partition() == partition && each.offset() == offset)
                        .findAny())
                .onSuccess(blocked -> request.handle(again -> skip(request, reader, link, blocked.orElse(null))))
                .onFailure(request::fail);
    }

    private void skip(Request request, TenantRecord reader, Link link, LinkStatus.@Nullable Blocked blocked) {
        Link.Source source = link.source();
        List<QueuePart> parts =
                reader.parts(link.target().group(), link.target().queue());
        int number = blocked != null && source != null && source.aligned() ? blocked.partition() : 0;
        if (blocked == null || number >= parts.size()) {
            throw new Declined(Problem.of(Refused.conflict(
                    "offset",
                    "the link is not stalled at that message: `sluice share list " + reader.name()
                            + "` shows the partition and the offset of each message that blocks a link")));
        }
        QueuePart target = parts.get(number);
        LinkStep step = new LinkStep(
                link.id(),
                link.slot(),
                target.queue().id(),
                blocked.partition(),
                blocked.cursor(),
                blocked.offset() + 1,
                blocked.missed() + 1);
        changes.run(
                request,
                changes.inShards().skip(reader, link.name(), target, step),
                JsonObject.of("partition", blocked.partition(), "offset", blocked.offset()));
    }
}
