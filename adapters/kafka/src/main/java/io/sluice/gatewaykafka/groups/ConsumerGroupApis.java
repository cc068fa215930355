package io.sluice.gatewaykafka.groups;

import io.sluice.gateway.spi.LoopServices;
import io.sluice.gatewaykafka.groups.coordinator.GroupCoordinators;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.link.KafkaNode;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.tenantmanager.spi.NodeConsumerGroups;
import java.util.Map;

/** The requests about consumer groups that one node serves. Safe for any thread. */
public final class ConsumerGroupApis {
    private final GroupCoordinators coordinators;

    public ConsumerGroupApis(KafkaNode node) {
        this.coordinators = new GroupCoordinators(node);
    }

    public NodeConsumerGroups coordinated() {
        return coordinators::membership;
    }

    /** Adds the handlers of one event loop, which from now on also coordinates groups. */
    public void open(LoopServices services, Map<KafkaApi, KafkaHandler> table) {
        coordinators.addLoop(services);
        MemberRequests members = new MemberRequests(coordinators);
        OffsetChanges offsets = new OffsetChanges(coordinators);
        GroupAdminRequests admin = new GroupAdminRequests(coordinators);
        table.put(KafkaApi.FIND_COORDINATOR, new FindCoordinatorHandler());
        table.put(KafkaApi.JOIN_GROUP, members::join);
        table.put(KafkaApi.SYNC_GROUP, members::sync);
        table.put(KafkaApi.HEARTBEAT, members::heartbeat);
        table.put(KafkaApi.CONSUMER_GROUP_HEARTBEAT, new EpochHeartbeats(coordinators));
        table.put(KafkaApi.CONSUMER_GROUP_DESCRIBE, new EpochDescriptions(coordinators));
        table.put(KafkaApi.LEAVE_GROUP, members::leave);
        table.put(KafkaApi.OFFSET_COMMIT, offsets::commit);
        table.put(KafkaApi.TXN_OFFSET_COMMIT, offsets::stage);
        table.put(KafkaApi.OFFSET_DELETE, offsets::delete);
        table.put(KafkaApi.OFFSET_FETCH, request -> OffsetFetchCall.handle(coordinators, request));
        table.put(KafkaApi.DESCRIBE_GROUPS, admin::describe);
        table.put(KafkaApi.LIST_GROUPS, admin::list);
        table.put(KafkaApi.DELETE_GROUPS, admin::delete);
    }
}
