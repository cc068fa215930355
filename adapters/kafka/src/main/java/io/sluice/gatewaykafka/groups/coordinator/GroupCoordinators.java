package io.sluice.gatewaykafka.groups.coordinator;

import io.netty.buffer.ByteBufUtil;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gatewaykafka.brokers.Broker;
import io.sluice.gatewaykafka.brokers.KafkaCluster;
import io.sluice.gatewaykafka.link.ConnectionHold;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaNode;
import io.sluice.gatewaykafka.link.RequestCosts;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.Permissions;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.spi.NodeConsumerGroups;
import io.sluice.tenantmanager.spi.NodeConsumerGroups.Membership;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes a call from its client's event loop to the loop of its consumer group, and the result back. Safe for any
 * thread.
 */
public final class GroupCoordinators {
    private final KafkaNode node;

    /** If a loop is added late and a group changes its loop, the new claim fences the old one. */
    private final List<LoopCoordinator> loops = new CopyOnWriteArrayList<>();

    public GroupCoordinators(KafkaNode node) {
        this.node = node;
    }

    public void addLoop(LoopServices services) {
        loops.add(new LoopCoordinator(node, services));
    }

    /** Whether the client may use the consumer groups of its queue group. */
    public static boolean permits(KafkaClient client) {
        Permissions permissions = client.principal().permissions();
        return permissions.mayConsumeIn(client.group()) || permissions.mayManage(client.group(), "*");
    }

    /** The client's queue group; null if it is missing, or another node coordinates its consumer groups. */
    public static @Nullable GroupView coordinatedHome(KafkaClient client) {
        GroupView home = client.tenant().groups().get(client.group());
        KafkaCluster cluster = client.node().cluster();
        return home != null && cluster.coordinatorId(home.shard()) == cluster.selfId() ? home : null;
    }

    /**
     * Returns the client's queue group if this broker lists its consumer groups, else null. Clients merge the lists of
     * all brokers, so only the broker that is advertised as the coordinator lists groups.
     */
    public static @Nullable GroupView listedHome(KafkaClient client) {
        GroupView home = client.tenant().groups().get(client.group());
        if (home == null || coordinatedHome(client) != null) {
            return home;
        }
        KafkaCluster cluster = client.node().cluster();
        Broker named = cluster.coordinator(client.peer().hasTls(), home.shard());
        return named != null && named.id() == cluster.brokerId(client.peer().hasTls()) ? home : null;
    }

    /**
     * Completes on the client's loop, or fails there with a {@link GroupRefusal}.
     *
     * @param call runs on the group's loop, so it must not touch the client
     */
    public <T> Future<T> call(KafkaClient client, String groupId, Function<CoordinatedGroup, Future<T>> call) {
        GroupView home = coordinatedHome(client);
        if (!permits(client)) {
            return GroupRefusal.of(KafkaError.GROUP_AUTHORIZATION_FAILED);
        } else if (ByteBufUtil.utf8Bytes(groupId) > Short.MAX_VALUE) {
            return GroupRefusal.of(KafkaError.INVALID_GROUP_ID);
        } else if (home == null || client.gateway().hasEnded()) {
            return GroupRefusal.of(KafkaError.NOT_COORDINATOR);
        }
        ConsumerGroupKey key = new ConsumerGroupKey(
                client.tenant().tenantId(), client.tenant().name(), home.name(), home.groupId(), groupId);
        LoopCoordinator loop = loopOf(key);
        String remoteHost = client.peer().remoteHost();
        return visit(client.services(), loop, () -> loop.load(key, remoteHost).compose(call));
    }

    /**
     * Makes a {@link #call} for a member, or for none if the id is empty. The group records the member's connection.
     * The time on the group's loop is then charged to the tenant in fair queuing, since even a small request can cause
     * pattern matching and an assignment.
     */
    public <T> Future<T> callAs(
            KafkaClient client, String groupId, String memberId, Function<CoordinatedGroup, Future<T>> call) {
        ConnectionHold hold = memberId.isEmpty() ? ConnectionHold.NONE : client.hold();
        AtomicLong elapsedNs = new AtomicLong();
        Future<T> called = call(client, groupId, group -> {
            long startNs = group.nowNs();
            Future<T> response = call.apply(group);
            group.heardOn(memberId, hold);
            elapsedNs.set(group.nowNs() - startNs);
            return response;
        });
        return called.andThen(done -> {
            if (!client.gateway().hasEnded()) {
                client.worked(RequestCosts.timedBytes(elapsedNs.get()));
            }
        });
    }

    /** The groups that this node has loaded. They include all that have live members. */
    public Future<List<GroupListing>> loaded(KafkaClient client, GroupView home) {
        List<Future<List<GroupListing>>> parts = loops.stream()
                .map(loop ->
                        visit(client.services(), loop, () -> Future.succeededFuture(loop.loadedIn(home.groupId()))))
                .toList();
        return Future.all(parts)
                .map(done ->
                        parts.stream().flatMap(part -> part.result().stream()).toList());
    }

    /** Serves {@link NodeConsumerGroups#find}. Completes on the group's loop. */
    public Future<Optional<Membership>> membership(long tenantId, String homeName, String groupId) {
        TenantView tenant = node.directory().tenant(tenantId);
        GroupView home = tenant == null ? null : tenant.groups().get(homeName);
        if (tenant == null || home == null || loops.isEmpty()) {
            return Future.succeededFuture(Optional.empty());
        }
        ConsumerGroupKey key = new ConsumerGroupKey(tenantId, tenant.name(), homeName, home.groupId(), groupId);
        LoopCoordinator loop = loopOf(key);
        Promise<Optional<Membership>> found = Promise.promise();
        loop.services.execute(() -> Future.succeededFuture()
                .map(begun -> loop.findLoaded(key)
                        .map(group -> new MembershipReport(TopicLookup.namesById(home)).of(group.members())))
                .onComplete(found));
        return found.future();
    }

    private LoopCoordinator loopOf(ConsumerGroupKey key) {
        return loops.get(Math.floorMod(key.hashCode(), loops.size()));
    }

    /**
     * Runs the task on the group's loop, and completes on the client's loop. The completion is a separate task even
     * within one loop, since a response lets the client's next request begin.
     */
    private static <T> Future<T> visit(LoopServices from, LoopCoordinator to, Supplier<Future<T>> task) {
        Promise<T> response = Promise.promise();
        to.services.execute(() -> Future.succeededFuture()
                .compose(begun -> task.get())
                .onComplete(outcome -> from.execute(() -> response.handle(outcome))));
        return response.future();
    }
}
