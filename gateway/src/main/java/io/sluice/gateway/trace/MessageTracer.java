package io.sluice.gateway.trace;

import io.github.bucket4j.TimeMeter;
import io.sluice.config.SluiceConfig.TracingSettings;
import io.sluice.gateway.spi.SpanSink;
import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.api.DepartureListener;
import io.sluice.queuegroups.api.Effect;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.spi.NodeTraces;
import io.sluice.tenantmanager.spi.TraceStep;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Follows the messages of all tenants on this node. Safe for any thread. */
public final class MessageTracer implements NodeTraces, DepartureListener {
    /** An event takes at most about 1 kB, so the history and the open steps each get 1/32 of the heap at worst. */
    private static final int HEAP_BYTES_PER_EVENT = 32 << 10;
    /** So many tenants can use their whole budget of events at once. */
    private static final int BUSY_TENANTS = 10;
    /** The rate of events that each tenant still gets when the node's budget is used up. */
    private static final int MIN_EVENTS_PER_SECOND = 10;
    /** The rate at which tracing may read log entries, for all tenants together. */
    private static final int READS_PER_SECOND = 100;

    final TracingSettings settings;
    final @Nullable SpanSink spans;
    final TraceHistory history;
    final TimeMeter time;
    final SampleBudget reads;

    /** How many more publishes and deliveries may wait for their outcome. */
    final AtomicInteger freeCount;

    private final SampleBudget events;
    private final LongFunction<@Nullable TenantView> directory;
    private final Map<Long, TenantTrace> tenants = new ConcurrentHashMap<>();

    /** @param spans null without a collector @param time refills the budgets */
    public MessageTracer(
            TracingSettings settings,
            @Nullable SpanSink spans,
            LongFunction<@Nullable TenantView> directory,
            long heapBytes,
            TimeMeter time) {
        int maxEvents = (int) Math.min(1 << 20, heapBytes / HEAP_BYTES_PER_EVENT);
        this.settings = settings;
        this.spans = spans;
        this.directory = directory;
        this.time = time;
        this.events = new SampleBudget(settings.eventsPerSecond() * BUSY_TENANTS, time);
        this.reads = new SampleBudget(READS_PER_SECOND, time);
        this.history = new TraceHistory(settings.eventsPerTenant(), maxEvents);
        this.freeCount = new AtomicInteger(maxEvents);
    }

    public static MessageTracer off() {
        return new MessageTracer(TracingSettings.OFF, null, tenantId -> null, 0, TimeMeter.SYSTEM_NANOTIME);
    }

    static long nowUs() {
        Instant now = Instant.now();
        return TimeUnit.SECONDS.toMicros(now.getEpochSecond()) + now.getNano() / 1_000;
    }

    public ClientTrace client(Principal principal, String protocol) {
        return new ClientTrace(tenant(principal.tenantId()), protocol, MessageMark.cut(principal.label()));
    }

    private @Nullable TenantTrace tenant(long tenantId) {
        TenantView view = isOn() ? directory.apply(tenantId) : null;
        return view == null ? null : tenants.computeIfAbsent(tenantId, id -> new TenantTrace(this, id, view.name()));
    }

    /** Returns the tokens that a tenant pays for these events: more while the node's own budget is used up. */
    int charge(int eventCount) {
        return events.take(eventCount)
                ? eventCount
                : eventCount * Math.max(1, settings.eventsPerSecond() / MIN_EVENTS_PER_SECOND);
    }

    /** Drops the traces of a deleted tenant. */
    public void forget(long tenantId) {
        TenantTrace gone = tenants.remove(tenantId);
        if (gone != null) {
            gone.deleted = true;
        }
        history.forget(tenantId);
    }

    @Override
    public boolean isOn() {
        return spans != null || settings.eventsPerTenant() > 0;
    }

    @Override
    public boolean mayRead(long tenantId) {
        TenantTrace tenant = tenant(tenantId);
        return tenant != null && tenant.mayRead();
    }

    @Override
    public void departed(Effect.Departed how, Instant when, ByteBuffer messages) {
        TenantTrace tenant = tenant(how.tenantId());
        TenantView view = directory.apply(how.tenantId());
        if (tenant == null || view == null) {
            return;
        }
        long timeUs = ChronoUnit.MICROS.between(Instant.EPOCH, when);
        TraceStep.Kind kind = how.deadLetter() ? TraceStep.Kind.DEAD_LETTERED : TraceStep.Kind.DROPPED;
        for (GroupView group : view.groups().values()) {
            if (group.groupId() == how.groupId()) {
                TraceStep step = new TraceStep(
                        kind,
                        group.name() + "/" + how.queue(),
                        0,
                        "",
                        "",
                        how.reason().toLowerCase(Locale.ROOT));
                tenant.sample(messages, 1, 1, (mark, index) -> {
                    tenant.event(mark, step, timeUs);
                    tenant.span(mark, step, "remove", timeUs, timeUs);
                });
            }
        }
    }

    @Override
    public Found find(long tenantId, String group, String id, String key) {
        long idHash = MessageMark.hash(id);
        long keyHash = MessageMark.hash(key);
        List<Sighting> found = new ArrayList<>();
        for (TraceHistory.Entry entry : history.of(tenantId)) {
            MessageMark mark = entry.mark();
            if ((id.isEmpty() || mark.idHash() == idHash || mark.isOfTrace(id))
                    && (key.isEmpty() || mark.keyHash() == keyHash)
                    && Partitions.plain(entry.step().queue()).startsWith(group + "/")) {
                found.add(new Sighting(
                        entry.timeUs(), mark.fingerprint(), mark.id(), mark.key(), mark.traceId(), entry.step()));
            }
        }
        TenantTrace tenant = tenants.get(tenantId);
        boolean lost =
                settings.eventsPerTenant() == 0 || history.isShortened(tenantId) || (tenant != null && tenant.skipped);
        int from = Math.max(0, found.size() - MAX_FOUND);
        return new Found(found.subList(from, found.size()), !lost && from == 0);
    }
}
