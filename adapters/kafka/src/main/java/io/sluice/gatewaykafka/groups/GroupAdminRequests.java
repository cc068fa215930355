package io.sluice.gatewaykafka.groups;

import io.sluice.gatewaykafka.groups.coordinator.CoordinatedGroup;
import io.sluice.gatewaykafka.groups.coordinator.GroupCoordinators;
import io.sluice.gatewaykafka.groups.coordinator.GroupListing;
import io.sluice.gatewaykafka.groups.coordinator.GroupRefusal;
import io.sluice.gatewaykafka.groups.members.GroupMembership;
import io.sluice.gatewaykafka.groups.members.GroupPhase;
import io.sluice.gatewaykafka.groups.members.MemberSummary;
import io.sluice.gatewaykafka.link.KafkaAnswer;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.KafkaReader;
import io.sluice.gatewaykafka.wire.KafkaWriter;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Serves DescribeGroups, ListGroups and DeleteGroups. */
record GroupAdminRequests(GroupCoordinators coordinators) {
    // The first versions with these fields.
    private static final int DESCRIBE_WITH_OPERATIONS = 3;
    private static final int DESCRIBE_WITH_INSTANCE = 4;
    private static final int LIST_WITH_STATE = 4;
    private static final int LIST_WITH_TYPE = 5;

    /** A request loads so many groups at a time. */
    private static final int STEP_COUNT = 8;

    /** Kafka's operations READ, DELETE and DESCRIBE. */
    private static final int OPERATIONS = 1 << 3 | 1 << 6 | 1 << 8;

    private static final int OPERATIONS_NOT_ASKED = Integer.MIN_VALUE;
    private static final String GROUP_TYPE = "classic";

    private record Description(
            KafkaError error, String state, String protocolType, String protocol, List<MemberSummary> members) {
        static Future<Description> of(CoordinatedGroup group) {
            GroupMembership all = group.members();
            return Future.succeededFuture(new Description(
                    KafkaError.NONE,
                    group.exists() ? all.phase().kafkaName : "Dead",
                    all.head().protocolType(),
                    all.protocol(),
                    all.members()));
        }
    }

    Future<KafkaAnswer> describe(KafkaRequest request) {
        KafkaReader in = request.body();
        int version = request.version();
        List<String> ids = in.array(in::string);
        int operations = version >= DESCRIBE_WITH_OPERATIONS && in.bool() ? OPERATIONS : OPERATIONS_NOT_ASKED;
        return callEach(request.client(), ids, Description::of, error -> new Description(error, "", "", "", List.of()))
                .map(groups -> out -> {
                    GroupFields.throttle(out, version >= 1).count(groups.size());
                    groups.forEach((id, group) -> write(out, version, id, group, operations));
                });
    }

    private static void write(KafkaWriter out, int version, String id, Description group, int operations) {
        out.error(group.error)
                .string(id)
                .string(group.state)
                .string(group.protocolType)
                .string(group.protocol);
        out.array(
                group.members,
                member -> GroupFields.writeIdentity(out, member.identity(), version >= DESCRIBE_WITH_INSTANCE)
                        .string(member.clientId())
                        .string(member.clientHost())
                        .bytes(member.metadata().array())
                        .bytes(member.assignment().array()));
        if (version >= DESCRIBE_WITH_OPERATIONS) {
            out.int32(operations);
        }
    }

    Future<KafkaAnswer> delete(KafkaRequest request) {
        List<String> ids = request.body().array(request.body()::string);
        TopicLookup lookup = request.client().topics();
        Predicate<String> permitted =
                queue -> lookup.may(queue, TopicAccess.CONSUME) || lookup.may(queue, TopicAccess.MANAGE);
        return callEach(request.client(), ids, group -> group.delete(permitted).map(KafkaError.NONE), error -> error)
                .map(errors -> out -> out.int32(0)
                        .array(
                                errors.entrySet(),
                                each -> out.string(each.getKey()).error(each.getValue())));
    }

    private <T> Future<Map<String, T>> callEach(
            KafkaClient client,
            List<String> ids,
            Function<CoordinatedGroup, Future<T>> call,
            Function<KafkaError, T> refused) {
        Promise<Map<String, T>> all = Promise.promise();
        step(
                client,
                ids.stream().distinct().iterator(),
                id -> coordinators.call(client, id, call).recover(GroupRefusal.as(refused)),
                new LinkedHashMap<>(),
                all);
        return all.future();
    }

    private static <T> void step(
            KafkaClient client,
            Iterator<String> ids,
            Function<String, Future<T>> call,
            Map<String, T> results,
            Promise<Map<String, T>> all) {
        Map<String, Future<T>> open = new LinkedHashMap<>();
        while (ids.hasNext() && open.size() < STEP_COUNT) {
            open.computeIfAbsent(ids.next(), call);
        }
        Future.all(List.copyOf(open.values())).onFailure(all::fail).onSuccess(done -> {
            open.forEach((id, result) -> results.put(id, result.result()));
            if (ids.hasNext()) {
                client.gateway().after(0, () -> step(client, ids, call, results, all));
            } else {
                all.complete(results);
            }
        });
    }

    /** Clients ask every broker and join the answers, so only the coordinator lists groups. */
    Future<KafkaAnswer> list(KafkaRequest request) {
        KafkaReader in = request.body();
        KafkaClient client = request.client();
        int version = request.version();
        List<String> states = version >= LIST_WITH_STATE ? in.array(in::string) : List.of();
        List<String> types = version >= LIST_WITH_TYPE ? in.array(in::string) : List.of();
        in.tags();
        List<GroupPhase> phases = Stream.of(GroupPhase.values())
                .filter(phase -> passes(states, phase.kafkaName))
                .toList();
        GroupView home = coordinators.home(client);
        if (home == null || !GroupCoordinators.permits(client) || !passes(types, GROUP_TYPE)) {
            return Future.succeededFuture(listed(version, KafkaError.NONE, List.of()));
        }
        return listAll(client, home)
                .map(all -> listed(
                        version,
                        KafkaError.NONE,
                        all.stream()
                                .filter(group -> phases.contains(group.phase()))
                                .toList()))
                .recover(GroupRefusal.as(error -> listed(version, error, List.of())));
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
                    return coordinators.loaded(client, home).map(loaded -> {
                        loaded.forEach(group -> all.put(group.groupId(), group));
                        return all.values();
                    });
                });
    }

    private static boolean passes(List<String> filter, String value) {
        return filter.isEmpty() || filter.stream().anyMatch(value::equalsIgnoreCase);
    }

    private static KafkaAnswer listed(int version, KafkaError error, List<GroupListing> groups) {
        return out -> {
            GroupFields.throttle(out, version >= 1).error(error).count(groups.size());
            for (GroupListing group : groups) {
                out.string(group.groupId()).string(group.protocolType());
                if (version >= LIST_WITH_STATE) {
                    out.string(group.phase().kafkaName);
                }
                if (version >= LIST_WITH_TYPE) {
                    out.string(GROUP_TYPE);
                }
                out.tags();
            }
            out.tags();
        };
    }
}
