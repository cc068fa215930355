package io.sluice.gatewaykafka.groups;

import io.sluice.gatewaykafka.admin.BrokerConfig;
import io.sluice.gatewaykafka.groups.coordinator.CoordinatedGroup;
import io.sluice.gatewaykafka.groups.coordinator.GroupCoordinators;
import io.sluice.gatewaykafka.groups.coordinator.GroupListing;
import io.sluice.gatewaykafka.groups.coordinator.GroupRefusal;
import io.sluice.gatewaykafka.groups.members.GroupMembership;
import io.sluice.gatewaykafka.groups.members.GroupPhase;
import io.sluice.gatewaykafka.groups.members.MemberSummary;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.RequestFields;
import io.sluice.gatewaykafka.wire.ResponseWriter;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Serves DescribeGroups, ListGroups and DeleteGroups. */
record GroupAdminRequests(GroupCoordinators coordinators) {
    /** Kafka's operations READ, DELETE and DESCRIBE. */
    static final int OPERATIONS = 1 << 3 | 1 << 6 | 1 << 8;

    private static final int OPERATIONS_NOT_ASKED = Integer.MIN_VALUE;

    private static final String DEAD = "Dead";

    private record Description(
            KafkaError error, String state, String protocolType, String protocol, List<MemberSummary> members) {
        static Future<Description> of(CoordinatedGroup group) {
            if (!(group.members() instanceof GroupMembership all)) {
                return Future.succeededFuture(new Description(KafkaError.NONE, DEAD, "", "", List.of()));
            }
            return Future.succeededFuture(new Description(
                    KafkaError.NONE,
                    group.exists() ? all.phase().kafkaName : DEAD,
                    all.head().protocolType(),
                    all.protocol(),
                    all.members()));
        }
    }

    Future<KafkaResponse> describe(KafkaRequest request) {
        RequestFields in = request.body();
        List<String> ids = in.strings("groups");
        int operations = in.bool("includeAuthorizedOperations") ? OPERATIONS : OPERATIONS_NOT_ASKED;
        boolean missingIsError =
                BrokerConfig.GROUP_NOT_FOUND.isEnabled(request.client().topics());
        return callEach(request.client(), ids, Description::of, error -> new Description(error, "", "", "", List.of()))
                .map(groups -> out -> out.list(
                        "groups",
                        groups,
                        each -> write(out, each.getKey(), each.getValue(), operations, missingIsError)));
    }

    /** A missing group is an error only in the versions that can explain it. */
    private static void write(
            ResponseWriter out, String id, Description group, int operations, boolean missingIsError) {
        boolean missing = missingIsError && group.state.equals(DEAD) && out.has("errorMessage");
        out.put("errorCode", missing ? KafkaError.GROUP_ID_NOT_FOUND : group.error)
                .put("errorMessage", missing ? "the consumer group does not exist, or is not classic" : null)
                .put("groupId", id)
                .put("groupState", group.state)
                .put("protocolType", group.protocolType)
                .put("protocolData", group.protocol)
                .list(
                        "members",
                        group.members,
                        member -> GroupFields.writeIdentity(out, member.identity())
                                .put("clientId", member.clientId())
                                .put("clientHost", member.clientHost())
                                .put("memberMetadata", member.metadata().array())
                                .put("memberAssignment", member.assignment().array()))
                .put("authorizedOperations", operations);
    }

    Future<KafkaResponse> delete(KafkaRequest request) {
        List<String> ids = request.body().strings("groupsNames");
        TopicLookup lookup = request.client().topics();
        Predicate<String> permitted =
                queue -> lookup.may(queue, TopicAccess.CONSUME) || lookup.may(queue, TopicAccess.MANAGE);
        return callEach(request.client(), ids, group -> group.delete(permitted).map(KafkaError.NONE), error -> error)
                .map(errors -> out -> out.list(
                        "results",
                        errors,
                        each -> out.put("groupId", each.getKey()).put("errorCode", each.getValue())));
    }

    /** Completes with each distinct id and its result. */
    private <T> Future<List<Map.Entry<String, T>>> callEach(
            KafkaClient client,
            List<String> ids,
            Function<CoordinatedGroup, Future<T>> call,
            Function<KafkaError, T> refused) {
        return GroupSteps.callEach(
                client,
                ids.stream().distinct().toList(),
                id -> coordinators
                        .call(client, id, call)
                        .recover(GroupRefusal.as(refused))
                        .map(result -> Map.entry(id, result)));
    }

    /** Clients ask every broker and join the responses, so only the coordinator lists groups. */
    Future<KafkaResponse> list(KafkaRequest request) {
        KafkaClient client = request.client();
        List<String> states = request.body().strings("statesFilter");
        List<String> types = request.body().strings("typesFilter");
        List<GroupPhase> phases = Stream.of(GroupPhase.values())
                .filter(phase -> passes(states, phase.kafkaName))
                .toList();
        List<String> protocols = Stream.of("classic", "consumer")
                .filter(type -> passes(types, type))
                .toList();
        GroupView home = GroupCoordinators.listedHome(client);
        if (home == null || !GroupCoordinators.permits(client)) {
            return Future.succeededFuture(listed(KafkaError.NONE, List.of()));
        }
        return listAll(client, home)
                .map(all -> listed(
                        KafkaError.NONE,
                        all.stream()
                                .filter(group -> phases.contains(group.phase()))
                                .filter(group ->
                                        protocols.contains(ConsumerGroupEntries.groupProtocol(group.protocolType())))
                                .toList()))
                .recover(GroupRefusal.as(error -> listed(error, List.of())));
    }

    private Future<Collection<GroupListing>> listAll(KafkaClient client, GroupView home) {
        return client.node()
                .admin()
                .consumerGroups(client.gateway().caller(), home.name())
                .compose(stored -> {
                    if (stored.verdict() instanceof Verdict.Refused) {
                        return GroupRefusal.of(KafkaError.COORDINATOR_LOAD_IN_PROGRESS);
                    }
                    Map<String, GroupListing> all = new TreeMap<>();
                    stored.groups()
                            .forEach(row -> all.put(
                                    row.groupId(),
                                    new GroupListing(
                                            row.groupId(),
                                            row.protocolType(),
                                            row.hasMembers() ? GroupPhase.STABLE : GroupPhase.EMPTY)));
                    // A tool that then asked for such a group would take it from its coordinator.
                    all.values()
                            .removeIf(
                                    group -> ConsumerGroupEntries.isOfRocketMq(group.groupId(), group.protocolType()));
                    return coordinators.loaded(client, home).map(loaded -> {
                        loaded.forEach(group -> all.put(group.groupId(), group));
                        return all.values();
                    });
                });
    }

    private static boolean passes(List<String> filter, String value) {
        return filter.isEmpty() || filter.stream().anyMatch(value::equalsIgnoreCase);
    }

    private static KafkaResponse listed(KafkaError error, List<GroupListing> groups) {
        return out -> out.put("errorCode", error)
                .list(
                        "groups",
                        groups,
                        group -> out.put("groupId", group.groupId())
                                .put("protocolType", ConsumerGroupEntries.shownType(group.protocolType()))
                                .put("groupState", group.phase().kafkaName)
                                .put("groupType", ConsumerGroupEntries.groupProtocol(group.protocolType())));
    }
}
