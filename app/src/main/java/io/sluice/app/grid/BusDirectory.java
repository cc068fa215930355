package io.sluice.app.grid;

import com.hazelcast.cluster.Cluster;
import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.cluster.MembershipListener;
import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import io.sluice.app.tls.ClusterTls;
import io.sluice.config.SluiceConfig;
import io.sluice.config.SluiceConfig.ClusterSettings;
import io.vertx.core.Completable;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxException;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.NodeListener;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import io.vertx.spi.cluster.hazelcast.HazelcastClusterManager;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the node of an event bus address from the address itself, instead of from registrations in Hazelcast. An
 * address {@code …@<node>} is at that node, and {@code gateway.<number>.<loop>} is at the node with that number. Any
 * other address has no node. Membership and maps are delegated to Hazelcast.
 * <p><em>Invariants:</em> lookups are served from memory, whatever the state of Hazelcast. So nodes that can reach each
 * other communicate even if Hazelcast has split. A message for a local-only consumer must also be sent as local-only.
 * Safe for any thread.
 */
public final class BusDirectory implements ClusterManager {
    private static final String NODE = "sluice.node";
    private static final String BUS = "sluice.bus";
    private static final String GATEWAY = "gateway.";
    private static final int MAX_PORT = 65_535;
    private static final Pattern HOST_AND_PORT = Pattern.compile("(.+):(\\d{1,5})");

    private final GridMember member;
    private final String self;
    private final Map<String, NodeInfo> known = new ConcurrentHashMap<>();
    private final Set<String> configured;
    private volatile IntFunction<String> nodeOfNumber = number -> "";
    private final Promise<HazelcastClusterManager> joined = Promise.promise();
    private volatile @Nullable NodeInfo own;
    private volatile @Nullable Vertx vertx;

    /** @param tls null without {@code cluster.tls} */
    BusDirectory(SluiceConfig config, @Nullable ClusterTls tls, GridGreeting greeting) {
        ClusterSettings cluster = config.cluster();
        self = config.node().id();
        cluster.members().forEach(node -> known.put(node.id(), at(node.host(), node.busPort())));
        configured = Set.copyOf(known.keySet());
        Config settings = Grid.hazelcast(cluster);
        settings.getMemberAttributeConfig().setAttribute(NODE, self);
        settings.getMemberAttributeConfig().setAttribute(BUS, cluster.host() + ":" + cluster.busPort());
        member = new GridMember(settings, tls, greeting);
    }

    private static NodeInfo at(String host, int port) {
        return new NodeInfo(host, port, new JsonObject());
    }

    HazelcastInstance grid() {
        return manager().getHazelcastInstance();
    }

    private HazelcastClusterManager manager() {
        return Objects.requireNonNull(joined.future().result(), "this node has not joined Hazelcast");
    }

    /** Returns a future that completes when this node has joined Hazelcast. Other nodes can be reached before that. */
    public Future<HazelcastInstance> joined() {
        return joined.future().map(HazelcastClusterManager::getHazelcastInstance);
    }

    /**
     * Sets the function from a node's number to its id, which is empty for an unused number. Call this as soon as the
     * numbers are known.
     */
    public void numbered(IntFunction<String> nodes) {
        nodeOfNumber = nodes;
    }

    @Override
    public void getRegistrations(String address, Completable<List<RegistrationInfo>> promise) {
        int at = address.lastIndexOf('@');
        if (at >= 0) {
            promise.succeed(only(address.substring(at + 1)));
        } else if (address.startsWith(GATEWAY)) {
            promise.succeed(only(nodeOfNumber.apply(gatewayNumber(address))));
        } else {
            promise.succeed(List.of());
        }
    }

    private static int gatewayNumber(String address) {
        return Integer.parseInt(address.substring(GATEWAY.length(), address.indexOf('.', GATEWAY.length())));
    }

    private List<RegistrationInfo> only(String node) {
        boolean isKnown = node.equals(self) || known.containsKey(node);
        return isKnown ? List.of(new RegistrationInfo(node, 0, false)) : List.of();
    }

    @Override
    public void getNodeInfo(String node, Completable<NodeInfo> promise) {
        NodeInfo info = known.get(node);
        if (info == null) {
            promise.fail(new VertxException("node " + node + " is not known", true));
        } else {
            promise.succeed(at(BusDialer.target(node, info.host()), info.port()));
        }
    }

    @Override
    public void join(Completable<Void> promise) {
        member.join(Objects.requireNonNull(vertx)).map(this::learnMembers).onComplete(joined);
        promise.succeed(null);
    }

    private HazelcastClusterManager learnMembers(HazelcastClusterManager manager) {
        Cluster members = manager.getHazelcastInstance().getCluster();
        members.addMembershipListener(new MemberListener());
        members.getMembers().forEach(this::learn);
        return manager;
    }

    /** Records the bus address that a Hazelcast member announces. An address in the configuration takes precedence. */
    private void learn(Member other) {
        String node = other.getAttribute(NODE);
        String bus = other.getAttribute(BUS);
        Matcher place = HOST_AND_PORT.matcher(bus == null ? "" : bus);
        int port = place.matches() ? Integer.parseInt(place.group(2)) : 0;
        if (node != null && port > 0 && port <= MAX_PORT) {
            learn(node, place.group(1), port);
        }
    }

    /** Records the address of a node that is not in the configuration, and replaces an earlier address of that node. */
    void learn(String node, String host, int port) {
        if (!node.equals(self) && !configured.contains(node)) {
            known.put(node, at(host, port));
        }
    }

    private final class MemberListener implements MembershipListener {
        @Override
        public void memberAdded(MembershipEvent event) {
            learn(event.getMember());
        }

        @Override
        public void memberRemoved(MembershipEvent event) {
            // The node's address stays known, because Hazelcast may be wrong, and the node may return.
        }
    }

    @Override
    public String getNodeId() {
        return self;
    }

    @Override
    public List<String> getNodes() {
        Set<String> sorted = new TreeSet<>(known.keySet());
        sorted.add(self);
        return List.copyOf(sorted);
    }

    @Override
    public @Nullable NodeInfo getNodeInfo() {
        return own;
    }

    @Override
    public void setNodeInfo(NodeInfo info, Completable<Void> promise) {
        own = info;
        // Sluice does not use this entry, but Hazelcast's cluster manager writes it again after each loss of a member.
        joined.future().onSuccess(grid -> grid.setNodeInfo(info, (none, failure) -> {}));
        promise.succeed(null);
    }

    @Override
    public void registrationListener(RegistrationListener selector) {
        // Registrations never change, because they follow from the addresses.
    }

    /** Stores nothing. Every node receives the messages to its addresses, and drops those that have no consumer. */
    @Override
    public void addRegistration(String address, RegistrationInfo registration, Completable<Void> promise) {
        promise.succeed(null);
    }

    @Override
    public void removeRegistration(String address, RegistrationInfo registration, Completable<Void> promise) {
        promise.succeed(null);
    }

    // The remaining methods delegate to Hazelcast.

    @Override
    public void init(Vertx owner) {
        vertx = owner;
    }

    @Override
    public void nodeListener(NodeListener nodes) {
        joined.future().onSuccess(grid -> grid.nodeListener(nodes));
    }

    @Override
    public void leave(Completable<Void> promise) {
        joined.future()
                .compose(grid -> member.leave(Objects.requireNonNull(vertx), grid), none -> Future.succeededFuture())
                .onComplete(promise);
    }

    @Override
    public boolean isActive() {
        return joined.future().succeeded() && manager().isActive();
    }

    @Override
    public <K, V> void getAsyncMap(String name, Completable<AsyncMap<K, V>> promise) {
        manager().getAsyncMap(name, promise);
    }

    @Override
    public <K, V> Map<K, V> getSyncMap(String name) {
        return manager().getSyncMap(name);
    }

    @Override
    public void getLockWithTimeout(String name, long timeoutMs, Completable<Lock> promise) {
        manager().getLockWithTimeout(name, timeoutMs, promise);
    }

    @Override
    public void getCounter(String name, Completable<Counter> promise) {
        manager().getCounter(name, promise);
    }
}
