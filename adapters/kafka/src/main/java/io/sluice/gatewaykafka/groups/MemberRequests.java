package io.sluice.gatewaykafka.groups;

import io.sluice.gatewaykafka.groups.coordinator.GroupCoordinators;
import io.sluice.gatewaykafka.groups.coordinator.GroupRefusal;
import io.sluice.gatewaykafka.groups.members.GroupMembership;
import io.sluice.gatewaykafka.groups.members.JoinOutcome;
import io.sluice.gatewaykafka.groups.members.MemberIdentity;
import io.sluice.gatewaykafka.groups.members.MemberProfile;
import io.sluice.gatewaykafka.groups.members.SyncOutcome;
import io.sluice.gatewaykafka.link.KafkaAnswer;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.KafkaReader;
import io.sluice.gatewaykafka.wire.KafkaWriter;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Serves JoinGroup, SyncGroup, Heartbeat and LeaveGroup. */
record MemberRequests(GroupCoordinators coordinators) {
    // The first versions with these fields.
    private static final int JOIN_WITH_INSTANCE = 5;
    private static final int JOIN_WITH_OFFERED_ID = 4;
    private static final int JOIN_WITH_THROTTLE_TIME = 2;
    private static final int SYNC_WITH_INSTANCE = 3;
    private static final int HEARTBEAT_WITH_INSTANCE = 3;
    private static final int LEAVE_WITH_MEMBERS = 3;

    private static final int MAX_PROTOCOLS = 32;

    Future<KafkaAnswer> join(KafkaRequest request) {
        KafkaReader in = request.body();
        KafkaClient client = request.client();
        int version = request.version();
        String groupId = in.string();
        int sessionMs = in.int32();
        int rebalanceMs = version >= 1 ? in.int32() : -1;
        MemberIdentity who = GroupFields.readIdentity(in, version >= JOIN_WITH_INSTANCE);
        String type = in.string();
        MemberProfile profile = new MemberProfile(
                GroupFields.kept(client.clientId()),
                "/" + client.peer().remoteHost(),
                sessionMs,
                rebalanceMs < 0 ? sessionMs : rebalanceMs,
                readNamedBytes(in));
        Future<JoinOutcome> joined = profile.protocols().size() > MAX_PROTOCOLS
                ? GroupRefusal.of(KafkaError.INCONSISTENT_GROUP_PROTOCOL)
                : call(client, groupId, members -> members.join(who, type, profile, version >= JOIN_WITH_OFFERED_ID));
        return joined.recover(GroupRefusal.as(error -> JoinOutcome.refused(error, who.memberId())))
                .map(outcome -> out -> write(out, version, outcome));
    }

    private static void write(KafkaWriter out, int version, JoinOutcome outcome) {
        GroupFields.throttle(out, version >= JOIN_WITH_THROTTLE_TIME)
                .error(outcome.error())
                .int32(outcome.generation());
        out.string(outcome.protocol()).string(outcome.leaderId()).string(outcome.memberId());
        out.array(
                outcome.members(),
                member -> GroupFields.writeIdentity(out, member.identity(), version >= JOIN_WITH_INSTANCE)
                        .bytes(member.metadata().array()));
    }

    private static Map<String, ByteBuffer> readNamedBytes(KafkaReader in) {
        Map<String, ByteBuffer> all = new LinkedHashMap<>();
        for (int left = in.count(); left > 0; left--) {
            all.putIfAbsent(GroupFields.kept(in.string()), ByteBuffer.wrap(in.bytes()));
        }
        return all;
    }

    Future<KafkaAnswer> sync(KafkaRequest request) {
        KafkaReader in = request.body();
        int version = request.version();
        String groupId = in.string();
        int generation = in.int32();
        MemberIdentity who = GroupFields.readIdentity(in, version >= SYNC_WITH_INSTANCE);
        Map<String, ByteBuffer> assignments = readNamedBytes(in);
        return call(request.client(), groupId, members -> members.sync(who, generation, assignments))
                .recover(GroupRefusal.as(SyncOutcome::refused))
                .map(outcome -> out -> GroupFields.throttle(out, version >= 1)
                        .error(outcome.error())
                        .bytes(outcome.assignment().array()));
    }

    Future<KafkaAnswer> heartbeat(KafkaRequest request) {
        KafkaReader in = request.body();
        int version = request.version();
        String groupId = in.string();
        int generation = in.int32();
        MemberIdentity who = GroupFields.readIdentity(in, version >= HEARTBEAT_WITH_INSTANCE);
        return call(request.client(), groupId, members -> Future.succeededFuture(members.heartbeat(who, generation)))
                .recover(GroupRefusal.as(error -> error))
                .map(error -> out -> GroupFields.throttle(out, version >= 1).error(error));
    }

    Future<KafkaAnswer> leave(KafkaRequest request) {
        KafkaReader in = request.body();
        int version = request.version();
        String groupId = in.string();
        List<MemberIdentity> leavers = version >= LEAVE_WITH_MEMBERS
                ? in.array(() -> GroupFields.readIdentity(in, true))
                : List.of(GroupFields.readIdentity(in, false));
        return call(request.client(), groupId, members -> Future.succeededFuture(members.leave(leavers)))
                .map(errors ->
                        left(version, version >= LEAVE_WITH_MEMBERS ? KafkaError.NONE : errors.get(0), leavers, errors))
                .recover(GroupRefusal.as(error -> left(version, error, List.of(), List.of())));
    }

    private static KafkaAnswer left(
            int version, KafkaError error, List<MemberIdentity> leavers, List<KafkaError> errors) {
        return out -> {
            GroupFields.throttle(out, version >= 1).error(error);
            if (version >= LEAVE_WITH_MEMBERS) {
                Iterator<KafkaError> each = errors.iterator();
                out.array(
                        leavers,
                        who -> GroupFields.writeIdentity(out, who, true).error(each.next()));
            }
        };
    }

    private <T> Future<T> call(KafkaClient client, String groupId, Function<GroupMembership, Future<T>> call) {
        return groupId.isEmpty()
                ? GroupRefusal.of(KafkaError.INVALID_GROUP_ID)
                : coordinators.call(client, groupId, group -> call.apply(group.members()));
    }
}
