package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.tenantmanager.admission.AdmissionControl;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.rest.request.ChangeResponder;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Problem;
import io.sluice.tenantmanager.rest.request.QueuePath;
import io.sluice.tenantmanager.rest.request.Request;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.change.ChangeOrder;
import io.sluice.tenantmanager.service.change.RedriveArrivals;
import io.sluice.tenantmanager.service.change.Redrives;
import io.sluice.tenantmanager.spi.BodyMemory;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Handles the requests that group the messages of a queue by the reason of their failure, and that redrive one group
 * (ADR 0316). Reasons are content, as in {@link MessageHandlers}: an operator's groups are formed without them, and
 * reading them counts against the tenant's rate of delivered bytes. A tenant has one scan at a time on this node.
 */
public final class FailureHandlers {
    private final ControlService control;
    private final ChangeResponder changes;
    private final AdmissionControl admission;
    private final RedriveArrivals arrivals;
    private final BodyMemory memory;
    private final Set<Long> busyTenantIds = ConcurrentHashMap.newKeySet();

    public FailureHandlers(
            ControlService control,
            ChangeResponder changes,
            AdmissionControl admission,
            RedriveArrivals arrivals,
            BodyMemory memory) {
        this.control = control;
        this.changes = changes;
        this.admission = admission;
        this.arrivals = arrivals;
        this.memory = memory;
    }

    public void addTo(Map<String, Consumer<Request>> handlers) {
        handlers.put("listFailures", this::list);
        handlers.put("redriveFailures", this::redrive);
    }

    private void list(Request request) {
        QueuePath at = QueuePath.find(control.state(), request);
        FailureCounts counts = new FailureCounts();
        scan(request, at, counts::add, scanned -> request.answer(200, () -> scanned.mergeIn(counts.view())));
    }

    private void redrive(Request request) {
        QueuePath at = QueuePath.find(control.state(), request);
        String id = request.path("id");
        String to = request.body().getString("to");
        Redrives.Source source = new Redrives.Source(at.tenant(), at.parts());
        Map<QueuePart, List<Long>> positions = new LinkedHashMap<>();
        Consumer<FailureScan.Found> collect = message -> {
            if (message.group().id().equals(id)) {
                positions
                        .computeIfAbsent(message.part(), part -> new ArrayList<>())
                        .add(message.position());
            }
        };
        scan(request, at, collect, scanned -> {
            scanned.put("to", to)
                    .put(
                            "matched",
                            positions.values().stream().mapToInt(List::size).sum());
            ChangeOrder order = new Redrives(arrivals.shards()).sendGroup(source, id, to, positions);
            changes.then(
                    request,
                    order,
                    made -> arrivals.await(source)
                            .onComplete(arrived -> request.answer(200, scanned.put("messages", made.count()))));
        });
    }

    /** Runs the request's scan, and passes {@link FailureScan#view} on. If that fails, it responds with the error. */
    private void scan(Request request, QueuePath at, Consumer<FailureScan.Found> visitor, Consumer<JsonObject> then) {
        if (at.queue().form() != GroupForm.WORK) {
            throw Declined.invalid("queue", at.address() + " is not a work queue: name its dead-letter queue");
        }
        long after = request.longParameter("after", 0);
        long tenantId = at.tenant().id();
        TenantView tenant = control.directory().tenant(tenantId);
        PageCharge charge = new PageCharge(memory, tenantId, tenant == null ? 1 : tenant.weight());
        if (!charge.reserveForRead() || !busyTenantIds.add(tenantId)) {
            charge.close();
            String why = "another scan of this tenant is in progress, or the tenant has used up its memory or"
                    + " deliver.bytesPerSecond: try again in a moment";
            request.refuse(new Problem(429, ErrorCode.THROTTLED.name(), "Too many requests", "", why));
            return;
        }
        boolean readsReasons = !request.caller().isOperator() && control.state().has(FormatFeature.FAILURE_REASONS);
        FailureScan scan = new FailureScan(arrivals.shards(), at, readsReasons);
        scan.run(request, after, visitor).onComplete(done -> {
            charge.close();
            endAfterThrottle(tenantId, scan.readBytes());
            if (done.succeeded()) {
                request.handle(same -> then.accept(scan.view()));
            } else {
                request.shardFailed(at.group(), done.cause());
            }
        });
    }

    private void endAfterThrottle(long tenantId, long readBytes) {
        if (readBytes > 0 && admission.gate(tenantId).takeDeliver(1, readBytes) instanceof Verdict.Paced paced) {
            long waitMs = Math.max(1, TimeUnit.NANOSECONDS.toMillis(paced.waitNs()));
            arrivals.vertx().setTimer(waitMs, fired -> busyTenantIds.remove(tenantId));
        } else {
            busyTenantIds.remove(tenantId);
        }
    }
}
