package io.sluice.tenantmanager.samples;

import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds a tenant's quota that is used up, as a {@link Finding} for the console and the admin API. {@link Diagnosis}
 * notices a quota only by refused requests, but a tenant at its quota may have none, because its clients wait or are
 * disconnected.
 */
public final class FullQuotas {
    /** Publishes are refused as soon as the next message does not fit, so the storage rarely equals its quota. */
    private static final double NEARLY_FULL = 0.95;

    private FullQuotas() {}

    /** @param max -1 if there is no limit */
    private record Use(String tenant, LimitName limit, long used, long max) {
        boolean isFull() {
            if (max < 0 || used == 0) {
                return false;
            }
            return switch (limit) {
                case STORAGE_BYTES -> used >= NEARLY_FULL * max;
                // A tenant may permanently have all the queues and groups of its plan, and no client notices that.
                case QUEUES, GROUPS -> used > max;
                default -> used >= max;
            };
        }

        Finding finding(ControlState state) {
            String level = used > max ? "exceeded" : used == max ? "full" : "nearly full";
            return new Finding(
                    Finding.Kind.QUOTA_FULL,
                    "The quota " + limit.label() + " of " + tenant + " is " + level,
                    String.format(Locale.ROOT, "The tenant uses %,d of %,d. %s", used, max, advice(state)),
                    tenant,
                    "",
                    limit.label());
        }

        private String advice(ControlState state) {
            return switch (limit) {
                case STORAGE_BYTES ->
                    "Publishes that do not fit are rejected. If `sluice events " + tenant + "` names a subscription"
                            + " that holds back a stream's retention, consume, seek or delete that subscription."
                            + " Otherwise consume or purge messages, lower the retention of streams, or raise the"
                            + " limit." + RetainingTopics.advice(state, tenant);
                case CONNECTIONS -> "Further connections are rejected. Close some, or raise the limit.";
                case UNACKED_MESSAGES -> "Deliveries wait for acks. Ack messages, or raise the limit.";
                default -> "No more can be created. Delete some, or raise the limit.";
            };
        }
    }

    /** Returns the finding for the full quota of these tenants that is used most, relative to its limit. */
    public static Optional<Finding> find(ControlState state, List<TenantSample> tenants) {
        return tenants.stream()
                .flatMap(sample -> uses(state, sample))
                .filter(Use::isFull)
                .max(Comparator.comparingDouble(use -> (double) use.used() / use.max()))
                .map(use -> use.finding(state));
    }

    private static Stream<Use> uses(ControlState state, TenantSample sample) {
        String name = sample.tenant();
        TenantRecord tenant = state.tenant(name);
        if (tenant == null) {
            return Stream.empty();
        }
        Limits limits = state.effectiveLimits(tenant).toLimits();
        long storedBytes = Math.round(sample.get(SampledMetric.STORAGE_BYTES));
        long unackedCount = Math.round(sample.get(SampledMetric.UNACKED));
        return Stream.of(
                new Use(name, LimitName.STORAGE_BYTES, storedBytes, limits.storageBytes()),
                new Use(name, LimitName.CONNECTIONS, sample.connections(), limits.connections()),
                new Use(name, LimitName.UNACKED_MESSAGES, unackedCount, limits.unackedMessages()),
                new Use(name, LimitName.QUEUES, tenant.queueCount(), limits.queues()),
                new Use(name, LimitName.GROUPS, tenant.homeGroups().size(), limits.groups()));
    }
}
