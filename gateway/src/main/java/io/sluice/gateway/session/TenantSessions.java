package io.sluice.gateway.session;

import io.sluice.gateway.flow.CreditBudget;
import io.sluice.gateway.flow.TenantFlow;
import io.sluice.gateway.session.node.GatewayMeters;
import io.sluice.gateway.spi.ClientLink.Dismissal;
import io.sluice.gateway.spi.Timers;
import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.HeavyTenants;
import io.sluice.tenantmanager.api.Admission;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.TenantChange;
import it.unimi.dsi.fastutil.longs.Long2ObjectOpenHashMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongToIntFunction;

/**
 * The sessions of one {@link LoopContext}, by tenant. It applies the changes of a tenant to that tenant's sessions.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class TenantSessions {
    private final Admission admission;
    private final GatewayMeters meters;
    private final Timers timers;
    private final LongToIntFunction weights;
    private final HeavyTenants heavyTenants;
    private final Long2ObjectOpenHashMap<Tenant> tenants = new Long2ObjectOpenHashMap<>();

    TenantSessions(
            Admission admission,
            GatewayMeters meters,
            Timers timers,
            LongToIntFunction weights,
            HeavyTenants heavyTenants) {
        this.admission = admission;
        this.meters = meters;
        this.timers = timers;
        this.weights = weights;
        this.heavyTenants = heavyTenants;
    }

    /** A tenant with at least one session on this event loop, and its connections by API key. */
    private record Tenant(TenantFlow flow, Map<Connection, String> keyNames, Map<String, Set<Connection>> byKey) {
        List<Connection> all() {
            return List.copyOf(keyNames.keySet());
        }

        List<Connection> of(String keyName) {
            return List.copyOf(byKey.getOrDefault(keyName, Set.of()));
        }
    }

    /** Adds a session. Returns the flow control that it shares with the tenant's other sessions on this event loop. */
    TenantFlow join(Principal principal, Connection connection) {
        Tenant tenant = tenants.computeIfAbsent(principal.tenantId(), id -> open(id, principal.tenant()));
        tenant.keyNames.put(connection, principal.keyName());
        tenant.byKey
                .computeIfAbsent(principal.keyName(), any -> new LinkedHashSet<>(2))
                .add(connection);
        return tenant.flow;
    }

    private Tenant open(long tenantId, String name) {
        CreditBudget windows = new CreditBudget(
                CreditBudget.LOOP_BYTES,
                heavyTenants::heavyWeights,
                () -> weights.applyAsInt(tenantId),
                () -> heavyTenants.recordThrottled(tenantId));
        TenantFlow flow = new TenantFlow(admission.gate(tenantId), meters.tenant(tenantId, name), windows, timers);
        return new Tenant(flow, new LinkedHashMap<>(), new HashMap<>());
    }

    void leave(long tenantId, Connection connection) {
        Tenant tenant = tenants.get(tenantId);
        if (tenant == null) {
            return;
        }
        tenant.byKey.computeIfPresent(
                tenant.keyNames.remove(connection), (key, all) -> all.remove(connection) && all.isEmpty() ? null : all);
        if (tenant.keyNames.isEmpty()) {
            tenants.remove(tenantId);
        }
    }

    /**
     * Dismisses the clients whose tenant is suspended or deleted, or whose API key or secret has ended. After any other
     * change, ends the pauses of the tenant's publish and delivery rates, since the limits may differ now, and notifies
     * its sessions.
     */
    void onChange(TenantChange change) {
        Tenant tenant = tenants.get(change.tenantId());
        if (tenant == null) {
            return;
        }

        if (change instanceof TenantChange.Suspended) {
            dismissAll(tenant.all(), ErrorCode.TENANT_SUSPENDED, "the tenant was suspended");
        } else if (change instanceof TenantChange.Deleted) {
            dismissAll(tenant.all(), ErrorCode.UNAUTHENTICATED, "the tenant was deleted");
        } else if (change instanceof TenantChange.KeyRevoked revoked) {
            String key = revoked.keyName();
            dismissAll(
                    tenant.of(key),
                    ErrorCode.UNAUTHENTICATED,
                    "API key " + key + " was revoked, or its permissions have changed");
        } else if (change instanceof TenantChange.SecretEnded ended) {
            endSecret(tenant.of(ended.keyName()), ended);
        } else {
            tenant.flow.limitsChanged();
            tenant.all().forEach(Connection::onTenantChanged);
        }
    }

    private static void dismissAll(List<Connection> connections, ErrorCode code, String message) {
        connections.forEach(connection -> connection.dismiss(new Dismissal(code, message, List.of())));
    }

    /**
     * Dismisses the clients that logged in with a secret which has ended. They may resume with the API key's next
     * secret.
     */
    private static void endSecret(List<Connection> connections, TenantChange.SecretEnded ended) {
        String message = "the secret of API key " + ended.keyName() + " is not valid any more: use the new one";
        for (Connection connection : connections) {
            if (connection.usesSecret(ended.secretId())) {
                connection.dismissResumable(new Dismissal(ErrorCode.UNAUTHENTICATED, message, List.of()));
            }
        }
    }
}
