package io.sluice.tenantmanager.fakes;

import io.sluice.tenantmanager.api.SecretAge;
import io.sluice.tenantmanager.spi.NodeClients;
import io.vertx.core.Future;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** Clients that a test says are connected. */
public final class SomeClients implements NodeClients {
    /** Id of the first one that connects. */
    public static final String FIRST = id(1);

    private final TreeMap<String, Entry> byId = new TreeMap<>(Collections.reverseOrder());

    private record Entry(long tenantId, Client client) {}

    private static String id(int number) {
        return String.format("%020x", number);
    }

    public synchronized void connect(String tenant, long tenantId) {
        String id = id(byId.size() + 1);
        Activity activity = new Activity(1.5, 0, 1, 1, List.of(new Consumer("orders/created", 10, 10)), List.of(ACKS));
        byId.put(
                id,
                new Entry(
                        tenantId,
                        new Client(id, 1_000, tenant, "app", SecretAge.ONLY, "shop", "10.0.0.7", "tcp", activity)));
    }

    /** Id of the one that connected last. */
    public synchronized String last() {
        return byId.firstKey();
    }

    @Override
    public synchronized Future<List<Client>> find(Search search) {
        return Future.succeededFuture(byId.values().stream()
                .filter(entry -> search.tenantId() == 0 || entry.tenantId() == search.tenantId())
                .map(Entry::client)
                .filter(client -> client.tenant().contains(search.text()))
                .filter(client -> search.before().isEmpty() || client.id().compareTo(search.before()) < 0)
                .limit(search.most())
                .toList());
    }

    @Override
    public synchronized void forEachLogin(BiConsumer<Long, String> visitor) {
        byId.values()
                .forEach(
                        entry -> visitor.accept(entry.tenantId(), entry.client().key()));
    }

    @Override
    public synchronized boolean close(String id, long tenantId, String reason) {
        Entry entry = byId.get(id);
        return entry != null && entry.tenantId() == tenantId && byId.remove(id) != null;
    }
}
