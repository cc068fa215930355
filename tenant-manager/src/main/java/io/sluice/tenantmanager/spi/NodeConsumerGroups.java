package io.sluice.tenantmanager.spi;

import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The Kafka consumer groups that this node coordinates, for the admin API. Safe for any thread. */
@FunctionalInterface
public interface NodeConsumerGroups {
    /**
     * Returns the present members of a consumer group, or nothing if this node has not loaded the group. It loads no
     * group and changes nothing.
     *
     * @param home the name of the queue group that stores the consumer group
     */
    Future<Optional<Membership>> find(long tenantId, String home, String groupId);

    /**
     * A consumer group at one moment.
     *
     * @param state Kafka's name for it, such as {@code Stable}
     * @param assignor empty while a classic group rebalances
     */
    record Membership(String state, String assignor, List<Member> members) {}

    /**
     * One member of a consumer group.
     *
     * @param instanceId null unless the member is static
     * @param groupProtocol {@code classic} or {@code consumer}; a group can have members of both kinds
     * @param partitions null if the assignment is not a consumer's, is malformed, or is too large
     */
    record Member(
            String memberId,
            @Nullable String instanceId,
            String clientId,
            String host,
            String groupProtocol,
            @Nullable Assignment partitions) {}

    /**
     * The partitions of one member. Each map has ascending partition numbers by the name of their topic.
     *
     * @param revoking the partitions that the member must release, and may still use
     * @param pending the partitions that the member gets once their owners have released them
     */
    record Assignment(
            SortedMap<String, List<Integer>> assigned,
            SortedMap<String, List<Integer>> revoking,
            SortedMap<String, List<Integer>> pending) {}
}
