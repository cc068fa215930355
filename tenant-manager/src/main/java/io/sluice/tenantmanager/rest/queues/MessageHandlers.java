package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.GroupForm;
import io.sluice.queuegroups.api.DeferredPage;
import io.sluice.queuegroups.api.InspectedMessage;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.PeekedMessages;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.SchedulePage;
import io.sluice.tenantmanager.admission.AdmissionControl;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.QueuePath;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.inspect.TemporaryQueueLookup;
import io.sluice.tenantmanager.spi.BodyMemory;
import io.sluice.tenantmanager.spi.DataShards;
import io.sluice.vertxaccess.VertxSockets;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles the requests that read a page of a queue's messages without consuming them: a peek, a search, or a list of
 * the scheduled or prepared (together: <em>deferred</em>) messages. A tenant's client gets the <em>content</em> of the
 * messages: keys, headers and bodies. An operator gets only their metadata.
 *
 * <p>Reading content counts against the tenant's delivery rate limits, and a tenant may read only one page at a time on
 * this node. A {@link PageCharge} reserves the tenant's memory for the page. If that is refused, the request waits
 * until the memory is free, or until it gets the {@link PageLoan}: the permission to exceed the memory limit, which one
 * request at a time can have.
 */
public final class MessageHandlers {
    private static final int DEFAULT_MESSAGES = 20;
    private static final int PARTITIONS_PER_OPERATION = 10;
    /**
     * How long a client may take to read a page that exceeds the memory limit, while another request waits for the
     * loan.
     */
    private static final long MAX_LOAN_SEND_MS = 10_000;

    private final Vertx vertx;
    private final ControlState state;
    private final AdmissionControl admission;
    private final DataShards shards;
    private final Directory directory;
    private final BodyMemory memory;
    private final PageLoan loan;

    /**
     * The ids of the tenants whose next request gets 429: their last page is still being read or sent, or they are
     * still throttled for it.
     */
    private final Set<Long> busyTenantIds = ConcurrentHashMap.newKeySet();

    public MessageHandlers(
            Vertx vertx, ControlService control, AdmissionControl admission, DataShards shards, BodyMemory memory) {
        this.vertx = vertx;
        this.state = control.state();
        this.directory = control.directory();
        this.memory = memory;
        this.loan = new PageLoan(vertx, MAX_LOAN_SEND_MS);
        this.admission = admission;
        this.shards = shards;
    }

    public void addTo(Map<String, Consumer<Request>> handlers) {
        handlers.put("peek", this::peek);
        handlers.put("peekNewest", this::peekNewest);
        handlers.put("listScheduled", request -> listDeferred(request, DeferredPage.Part.SCHEDULED));
        handlers.put("listPrepared", request -> listDeferred(request, DeferredPage.Part.PREPARED));
        handlers.put("listSchedules", this::listSchedules);
    }

    private void listSchedules(Request request) {
        QueuePath at = DecisionHandlers.homeOf(state, request, FormatFeature.SCHEDULES);
        int limit = request.intParameter("limit", DEFAULT_MESSAGES);
        SchedulePage.Query query = new SchedulePage.Query(
                at.tenant().id(), at.group().id(), at.queue().id(), cursor(request), limit, "", /* whole= */ false);
        start(
                request,
                at,
                limit,
                () -> new ScheduleRead(shards, at.group(), query, new DeferredItems(showsContent(request))));
    }

    private static DeferredPage.Cursor cursor(Request request) {
        DeferredPage.Cursor after = DeferredPage.Cursor.parse(request.parameter("after", ""));
        if (after == null) {
            throw Declined.invalid("after", "must be the value of 'next' from the previous page");
        }
        return after;
    }

    private void listDeferred(Request request, DeferredPage.Part part) {
        QueuePath at = DecisionHandlers.homeOf(state, request, FormatFeature.DEFERRED_MESSAGES);
        DeferredPage.Cursor after = cursor(request);
        int limit = request.intParameter("limit", DEFAULT_MESSAGES);
        QueueId queue = new QueueId(at.group().id(), at.queue().id());
        boolean whole = isSearch(request);
        DeferredPage.Query query = DeferredPage.Query.of(at.tenant().id(), queue, part, after, limit, whole);
        start(
                request,
                at,
                limit,
                () -> new DeferredRead(shards, at.group(), query, new DeferredItems(showsContent(request))));
    }

    private void peekNewest(Request request) {
        QueuePath at = QueuePath.find(state, request);
        if (!state.has(FormatFeature.NEWEST_FIRST)) {
            throw Declined.invalid(
                    "",
                    "showing the newest messages first needs format version " + FormatFeature.NEWEST_FIRST.since()
                            + ": " + FormatVersion.REMEDY);
        } else if (at.queue().form() != GroupForm.STREAM) {
            throw Declined.invalid(
                    "", "queue " + at.address() + " is not a stream: browse it oldest first, without /newest");
        }
        long[] cursor = NewestRead.parseCursor(request.parameter("after", ""));
        int limit = request.intParameter("limit", DEFAULT_MESSAGES);
        long tenantId = at.tenant().id();
        List<QueuePart> parts = at.parts();
        start(request, at, limit, () -> {
            if (showsContent(request) && parts.size() >= PARTITIONS_PER_OPERATION) {
                admission.gate(tenantId).chargeOperations(parts.size() / PARTITIONS_PER_OPERATION);
            }
            return new NewestRead(shards, tenantId, parts, cursor, limit, showsContent(request));
        });
    }

    /** @throws Declined if an operator searches, since the matches would reveal contents */
    private static boolean isSearch(Request request) {
        boolean isSearch = MessageSearch.of(request) != null;
        if (isSearch && !showsContent(request)) {
            throw new Declined(Problem.forbidden(
                    "operators cannot search message keys, headers or bodies: use an API key that may consume"));
        }
        return isSearch;
    }

    private static boolean showsContent(Request request) {
        return !request.caller().isOperator();
    }

    private void peek(Request request) {
        TenantRecord tenant = request.tenant(state);
        GroupRecord group = request.group(tenant);
        PageQuery query = new PageQuery(
                request.longParameter("after", 0), request.intParameter("limit", DEFAULT_MESSAGES), isSearch(request));
        QueueRecord defined = group.queues().get(request.path("queue"));
        if (defined != null) {
            peek(request, new QueuePath(tenant, group, defined, request.path("group")), query);
        } else {
            peekTemporary(request, tenant, group, query);
        }
    }

    private record PageQuery(long after, int limit, boolean isSearch) {}

    private void peekTemporary(Request request, TenantRecord tenant, GroupRecord group, PageQuery query) {
        String name = request.path("queue");
        TemporaryQueueLookup.find(state, shards, group, name)
                .onFailure(failure -> request.shardFailed(group, failure))
                .onSuccess(found -> {
                    if (found.isEmpty()) {
                        request.refuse(Problem.notFound("group '" + group.name() + "' has no queue '" + name + "'"));
                    } else if (found.get().ownerId() != 0 && !request.caller().isOperator()) {
                        request.refuse(Problem.forbidden(
                                "the queue is exclusive: only its own connection reads its messages"));
                    } else {
                        peek(request, QueuePath.ofTemporary(tenant, group, found.get()), query);
                    }
                });
    }

    private void peek(Request request, QueuePath at, PageQuery query) {
        Peek peek = new Peek(
                at.tenant().id(),
                at.group().id(),
                at.queue().id(),
                Peek.Part.valueOf(request.parameter("state", "ready").toUpperCase(Locale.ROOT)),
                query.after,
                query.isSearch ? MessageSearch.STEP_MESSAGES : query.limit,
                showsContent(request),
                query.isSearch && state.has(FormatFeature.BROKER_PROTOCOLS));
        start(request, at, query.limit, () -> new PeekWalk(shards, at.parts(), peek));
    }

    /** Serves a page within the tenant's memory and delivery rates. */
    private void start(Request request, QueuePath at, int limit, Supplier<PageSource> sources) {
        long tenantId = at.tenant().id();
        if (showsContent(request) && !busyTenantIds.add(tenantId)) {
            request.refuse(new Problem(
                    429,
                    ErrorCode.THROTTLED.name(),
                    "Too many requests",
                    "",
                    "another peek or search of this tenant is in progress, or has used up deliver.messagesPerSecond or"
                            + " deliver.bytesPerSecond: try again in a moment"));
            return;
        }
        TenantView view = directory.tenant(tenantId);
        PageCharge charge = new PageCharge(memory, tenantId, view == null ? 1 : view.weight());
        PageRequest page = new PageRequest(request, at, sources, limit);
        page.serveOrWait(charge).eventually(() -> page.throttleEnded).onComplete(over -> {
            if (showsContent(request)) {
                busyTenantIds.remove(tenantId);
            }
        });
    }

    /** One peek, search or list. <em>Confined to:</em> one thread at a time. */
    private final class PageRequest {
        private final Request request;
        private final QueuePath at;
        private final Supplier<PageSource> sources;
        private final int limit;
        private boolean hasLoan;

        /** Completes when the tenant is no longer throttled for the messages that were read. */
        private Future<?> throttleEnded = Future.succeededFuture();

        PageRequest(Request request, QueuePath at, Supplier<PageSource> sources, int limit) {
            this.request = request;
            this.at = at;
            this.sources = sources;
            this.limit = limit;
        }

        Future<Boolean> serveOrWait(PageCharge charge) {
            if (request.ctx().response().closed()) {
                charge.close();
                return Future.succeededFuture(false);
            }
            return serve(charge)
                    .compose(served -> served
                            ? Future.succeededFuture(true)
                            : loan.run(charge::reserveRefused, lent -> lent ? serveOnLoan() : serveOrWait(charge)));
        }

        /**
         * Reads and sends the page. Completes with true once the response is written to the socket, or with false if
         * the memory was refused.
         */
        private Future<Boolean> serve(PageCharge charge) {
            PageSource source = sources.get();
            // The id of a deferred message is in the message, so even an operator's list reads the contents.
            if ((showsContent(request) || source instanceof DeferredRead || source instanceof ScheduleRead)
                    && !charge.reserveForRead()) {
                return Future.succeededFuture(false);
            }
            MessageSearch search = MessageSearch.of(request);
            return source.read()
                    .onFailure(failure -> request.shardFailed(at.group(), failure))
                    .compose(read -> request.offLoop(() -> Optional.ofNullable(charge.select(read, search, limit)))
                            .onFailure(request.ctx()::fail)
                            .compose(shown -> {
                                long waitMs = countAsDelivered(read, search);
                                return shown.isEmpty()
                                        ? Future.succeededFuture(false)
                                        : respond(source, search, shown.get(), waitMs)
                                                .map(true);
                            }))
                    .andThen(ended -> charge.close());
        }

        private Future<Boolean> serveOnLoan() {
            hasLoan = true;
            return request.ctx().response().closed() ? Future.succeededFuture(false) : serve(PageCharge.onLoan());
        }

        /**
         * Counts a read against the tenant's delivery rate limits, and returns the milliseconds for which the tenant is
         * throttled. A read that is dropped for lack of memory counts too. Otherwise a client could read for free by
         * disconnecting before the next attempt.
         */
        private long countAsDelivered(PeekedMessages read, @Nullable MessageSearch search) {
            long waitMs = showsContent(request)
                    ? takeDeliveryTokens(
                            at.tenant().id(), read.messages(), search == null ? 0 : search.decompressedBytes())
                    : 0;
            if (waitMs > 0) {
                throttleEnded = vertx.timer(waitMs);
            }
            return waitMs;
        }

        private Future<Void> respond(
                PageSource source, @Nullable MessageSearch search, PeekedMessages shown, long waitMs) {
            Future<Void> sent = request.answer(
                    200,
                    () -> search == null
                            ? source.page(shown)
                            : source.page(shown)
                                    .put("examined", search.examinedCount())
                                    .put("unread", search.unreadCount())
                                    .put("waitMs", waitMs));
            if (hasLoan) {
                HttpConnection connection = request.ctx().request().connection();
                loan.watch(sent, () -> VertxSockets.abort(VertxSockets.channel(connection)));
            }
            return sent;
        }
    }

    /**
     * Counts the messages as delivered, so that a peek cannot bypass the tenant's rate limits. Returns the milliseconds
     * for which the tenant is throttled.
     */
    private long takeDeliveryTokens(long tenantId, List<InspectedMessage> messages, long moreBytes) {
        long bytes = messages.stream()
                .mapToLong(message -> message.content().remaining())
                .sum();
        Verdict verdict = admission.gate(tenantId).takeDeliver(messages.size(), bytes + moreBytes);
        return verdict instanceof Verdict.Paced paced ? TimeUnit.NANOSECONDS.toMillis(paced.waitNs()) : 0;
    }
}
