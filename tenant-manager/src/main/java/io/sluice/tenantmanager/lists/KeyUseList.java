package io.sluice.tenantmanager.lists;

import io.sluice.queuegroups.api.UsePage;
import io.sluice.tenantmanager.directory.RecentLogins;
import io.sluice.tenantmanager.directory.TenantDirectory;
import io.sluice.tenantmanager.spi.KeyUseStore;
import io.sluice.tenantmanager.spi.NodeClients;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out which API keys and login rules have connections or were used within the last hour, on any node.
 * {@code --safe} refuses to remove those. Each node records the use of its own clients, and {@link #find} merges the
 * records through {@link NodeLists}. This class also saves this node's record, so that it survives a restart. Safe for
 * any thread.
 */
public final class KeyUseList {
    private static final Logger LOG = LoggerFactory.getLogger(KeyUseList.class);
    private static final String LIST = "key-use";
    private static final int UPKEEP_MS = 10_000;

    private final Vertx vertx;
    private final NodeLists lists;
    private final TenantDirectory directory;
    private final RecentLogins recent;
    private final LongSupplier nowMs;
    private volatile @Nullable NodeClients clients;

    /** The cluster's time from which this node's record has no gap. */
    private volatile long recordedSinceMs;

    /**
     * The use of one API key or login rule.
     *
     * @param idleMs the time since its last login, request or connection, or {@link UsePage#UNUSED}
     */
    public record Used(long connections, long idleMs) {
        private Used plus(Used other) {
            return new Used(connections + other.connections, Math.min(idleMs, other.idleMs));
        }
    }

    /**
     * The merged responses of all nodes.
     *
     * @param byKey the use by the name of the API key; unused keys are missing
     * @param recordedSinceMs the time before which use may be missing
     * @param silent the nodes that did not respond
     */
    public record Found(Map<String, Used> byKey, long recordedSinceMs, List<String> silent) {}

    /** @param nowMs the cluster's time */
    public KeyUseList(Vertx vertx, NodeLists lists, TenantDirectory directory, LongSupplier nowMs) {
        this.vertx = vertx;
        this.lists = lists;
        this.directory = directory;
        this.recent = directory.recentLogins();
        this.nowMs = nowMs;
    }

    /** Starts responding to queries about this node. Call it after {@link #keepIn}. */
    public void serve(NodeClients connected) {
        clients = connected;
        lists.serve(LIST, query -> vertx.executeBlocking(() -> new JsonArray().add(row(query)), false));
    }

    public Future<Found> find(long tenantId, List<String> keyNames) {
        return lists.ask(LIST, JsonObject.of("tenant", tenantId, "keys", new JsonArray(keyNames)))
                .map(KeyUseList::merged);
    }

    private static Found merged(NodeLists.Answer answer) {
        Map<String, Used> byKey = new HashMap<>();
        long sinceMs = 0;
        for (JsonObject row : answer.rows()) {
            sinceMs = Math.max(sinceMs, row.getLong("since"));
            JsonObject keys = row.getJsonObject("keys");
            for (String name : keys.fieldNames()) {
                JsonArray use = keys.getJsonArray(name);
                byKey.merge(name, new Used(use.getLong(0), use.getLong(1)), Used::plus);
            }
        }
        return new Found(byKey, sinceMs, answer.silent());
    }

    private JsonObject row(JsonObject query) {
        long tenantId = query.getLong("tenant");
        Map<String, Long> connections = new HashMap<>();
        forEachLogin((tenant, key) -> {
            if (tenant == tenantId) {
                connections.merge(key, 1L, Long::sum);
            }
        });
        JsonObject keys = new JsonObject();
        for (Object each : query.getJsonArray("keys")) {
            String name = (String) each;
            long idleMs = recent.idleMs(tenantId, name);
            if (idleMs != UsePage.UNUSED || connections.containsKey(name)) {
                keys.put(name, JsonArray.of(connections.getOrDefault(name, 0L), idleMs));
            }
        }
        return JsonObject.of("since", recordedSinceMs, "keys", keys);
    }

    private void forEachLogin(BiConsumer<Long, String> visitor) {
        NodeClients connected = clients;
        if (connected != null) {
            connected.forEachLogin(visitor);
        }
    }

    /**
     * Loads the record of the previous run, and then saves it periodically until the result is closed. This call
     * blocks.
     */
    public AutoCloseable keepIn(KeyUseStore store) {
        load(store);
        save(store);
        AtomicBoolean busy = new AtomicBoolean();
        long timer = vertx.setPeriodic(UPKEEP_MS, id -> {
            if (busy.compareAndSet(false, true)) {
                vertx.executeBlocking(Executors.callable(() -> upkeep(store)), false)
                        .onComplete(done -> busy.set(false));
            }
        });
        return () -> {
            vertx.cancelTimer(timer);
            save(store);
        };
    }

    private void load(KeyUseStore store) {
        recordedSinceMs = nowMs.getAsLong();
        try {
            Optional<List<String>> saved = store.load();
            if (saved.isPresent()) {
                List<String> lines = saved.get();
                lines.stream().skip(1).forEach(recent::restore);
                recordedSinceMs = lines.isEmpty() ? 0 : Long.parseLong(lines.get(0));
            }
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn(
                    "cannot read which API keys were in use, so their use is unknown for an hour: {}. The"
                            + " keys still work",
                    e.toString());
        }
    }

    /** Records a use for each API key that has a connection, removes old entries, and saves the record if needed. */
    private void upkeep(KeyUseStore store) {
        forEachLogin(directory::noteUse);
        recent.forgetTenants(directory::wasPurged);
        if (recent.sweep()) {
            save(store);
        }
    }

    private synchronized void save(KeyUseStore store) {
        List<String> lines = new ArrayList<>(List.of(Long.toString(recordedSinceMs)));
        lines.addAll(recent.save());
        try {
            store.save(lines);
        } catch (IOException e) {
            LOG.warn(
                    "cannot save which API keys are in use: {}. The keys still work. If this continues,"
                            + " check the disk",
                    e.toString());
        }
    }
}
