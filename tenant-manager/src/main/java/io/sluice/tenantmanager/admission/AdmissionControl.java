package io.sluice.tenantmanager.admission;

import io.sluice.config.HeapAccount;
import io.sluice.config.HeapUse;
import io.sluice.metrics.Event.Kind;
import io.sluice.metrics.Meters;
import io.sluice.metrics.Meters.TenantMeters;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.ShardStorage;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.tenantmanager.api.Admission;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.ShardUsage;
import io.sluice.tenantmanager.api.TenantChange;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.api.UnackedCounts;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.tenantmanager.spi.TokenSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the rate limits and quotas of all tenants on this node. Gateways and the admin API call {@link #gate} to get
 * a tenant's {@link Gate}, which decides whether a connection, publish, delivery or operation may proceed. This class
 * creates a gate at its first use, updates it when the tenant's limits change, and passes it the usage that shards and
 * other nodes report.
 *
 * <p><i>Confined to:</i> any thread may use the gates; changes arrive on the control shard's apply thread.
 */
public final class AdmissionControl implements Admission {
    private final Directory directory;
    private final TokenSource source;
    private final Meters meters;
    private final HeapAccount heap;
    private final ConcurrentHashMap<Long, Gate> gates = new ConcurrentHashMap<>();
    private final UsageReports reports = new UsageReports();
    private volatile Consumer<ShardUsage> onShardUsage = usage -> {};

    /** Creates an instance that does not limit the tenants' heap. */
    public AdmissionControl(Directory directory, TokenSource source, Meters meters) {
        this(directory, source, meters, HeapAccount.unlimited());
    }

    public AdmissionControl(Directory directory, TokenSource source, Meters meters, HeapAccount heap) {
        this.directory = directory;
        this.source = source;
        this.meters = meters;
        this.heap = heap;
        heap.onRefusal(this::heapRefused);
    }

    @Override
    public HeapAccount heap() {
        return heap;
    }

    private void heapRefused(HeapUse use, long tenantId) {
        TenantView tenant = directory.tenant(tenantId);
        if (tenant != null) {
            meters.events().happened(Kind.QUOTA_USED_UP, tenant.name(), "heap", "No more " + use.refusal() + ".", 1);
        }
    }

    @Override
    public TenantGate gate(long tenantId) {
        Gate gate = gates.get(tenantId);
        if (gate != null) {
            return gate;
        }
        gate = gates.computeIfAbsent(tenantId, this::open);
        return gate == null ? ABSENT : gate;
    }

    private @Nullable Gate open(long tenantId) {
        TenantView tenant = directory.tenant(tenantId);
        if (tenant == null) {
            return null;
        }
        TenantMeters tenantMeters = meters.tenant(tenant.name());
        Buckets buckets = Buckets.open(source, tenantId, tenant.limits(), tenant.suspended(), null);
        EffectiveRules rules = new EffectiveRules(
                source, new RuleReport.Sink(tenant.name(), tenantMeters, meters.events(), source::nowNs));
        rules.follow(tenant);
        Gate gate = new Gate(tenant.name(), buckets, source, new GateMeters(tenantMeters), rules);
        tenantMeters.gauge("sluice.connections", "Client connections now", gate.quotas()::connectionsHere);
        gate.quotas().reported(reports.of(tenantId));
        return gate;
    }

    @Override
    public void reportUsage(ShardUsage usage) {
        shardReported(usage);
        onShardUsage.accept(usage);
    }

    @Override
    public Map<Integer, TenantCounts> reportedCounts(long tenantId) {
        Gate gate = gates.get(tenantId);
        return gate == null ? Map.of() : gate.quotas().counts();
    }

    @Override
    public Map<Integer, ShardStorage> reportedStorage(long tenantId) {
        return reports.storageOf(tenantId);
    }

    /** @param listener receives each report of a shard that this node leads */
    void onShardUsage(Consumer<ShardUsage> listener) {
        onShardUsage = listener;
    }

    void shardReported(ShardUsage usage) {
        refresh(reports.shard(usage));
    }

    void nodeReported(NodeUsage usage, long nowNs) {
        refresh(reports.node(usage, nowNs));
    }

    void expireNodes(long nowNs) {
        refresh(reports.expire(nowNs));
    }

    /** Returns each tenant's connections and unacked messages on this node, as a report for the other nodes. */
    NodeUsage counted(String self) {
        List<NodeUsage.Tenant> tenants = new ArrayList<>();
        gates.forEach((tenantId, gate) -> {
            long connections = gate.quotas().connectionsHere();
            long reserved = gate.quotas().reservedHere();
            UnackedCounts.Values counts = gate.unackedCounts().here();
            if (connections > 0 || reserved > 0 || counts.waiting() > 0) {
                tenants.add(new NodeUsage.Tenant(tenantId, connections, reserved, counts));
            }
        });
        return new NodeUsage(self, tenants);
    }

    private void refresh(Set<Long> tenantIds) {
        for (long tenantId : tenantIds) {
            Gate gate = gates.get(tenantId);
            if (gate == null) {
                gate = gates.computeIfAbsent(tenantId, this::open);
            }
            if (gate != null) {
                gate.quotas().reported(reports.of(tenantId));
            }
        }
    }

    /** Returns the tenant's usage in the whole cluster, as last reported to this node. */
    public Usage usage(long tenantId) {
        Gate gate = gates.get(tenantId);
        return gate == null ? Usage.NONE : gate.usage();
    }

    /**
     * Returns whether the tenant's clients were throttled at this limit in the last two seconds because Hazelcast is
     * slow or unavailable.
     */
    public boolean waitedForGrid(String tenant, String limit) {
        TenantView view = directory.tenant(tenant);
        Gate gate = view == null ? null : gates.get(view.tenantId());
        return gate != null && gate.buckets().waitedForGrid(limit);
    }

    /**
     * Returns the text of the event that tells operators that clients are throttled because Hazelcast is slow.
     *
     * @param limit as in "limit operations.perSecond"
     */
    public static String slowGridText(String limit) {
        return "Hazelcast is slow or does not respond, so a node grants only its share of the " + limit
                + ": clients are throttled. Check the nodes' CPU and network, and whether the tenant is also"
                + " near that limit.";
    }

    /** Updates the tenant's gate after a change in the directory, or closes it if the tenant is deleted. */
    public void changed(TenantChange change) {
        gates.computeIfPresent(change.tenantId(), (id, gate) -> {
            TenantView tenant = directory.tenant(id);
            if (tenant == null) {
                gate.close();
                return null;
            }
            gate.rules().follow(tenant);
            Buckets before = gate.buckets();
            if (!before.limits().equals(tenant.limits()) || before.suspended() != tenant.suspended()) {
                gate.replace(Buckets.open(source, id, tenant.limits(), tenant.suspended(), before));
            }
            return gate;
        });
    }

    /** The gate of a tenant that does not exist. */
    private static final TenantGate ABSENT = new TenantGate() {
        private final Verdict refused =
                new Verdict.Refused(ErrorCode.UNAUTHENTICATED, "", "the tenant does not exist any more", 0);

        @Override
        public Verdict connect() {
            return refused;
        }

        @Override
        public void disconnected() {}

        @Override
        public Verdict checkPublish(int messages, long bytes, int largestBytes) {
            return refused;
        }

        @Override
        public boolean rejectsOverRate() {
            return false;
        }

        @Override
        public int publishShare(long bytesEach, int othersWaiting) {
            return Integer.MAX_VALUE;
        }

        @Override
        public Verdict reservePublish(int messages, long bytes) {
            return Verdict.ADMITTED;
        }

        @Override
        public void returnPublish(int messages, long bytes) {}

        @Override
        public Verdict takePublish(int messages, long bytes, boolean reject) {
            return refused;
        }

        @Override
        public Verdict takeDeliver(int messages, long bytes) {
            return refused;
        }

        @Override
        public Verdict takeOperations(int count) {
            return refused;
        }

        @Override
        public Verdict chargeOperations(int count) {
            return refused;
        }

        @Override
        public Verdict checkPrefetch(int prefetchCount) {
            return refused;
        }

        @Override
        public void releaseUnacked(int count) {}

        @Override
        public Verdict checkUnacked() {
            return refused;
        }
    };
}
