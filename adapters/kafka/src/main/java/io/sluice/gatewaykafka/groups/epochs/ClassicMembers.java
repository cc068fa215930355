package io.sluice.gatewaykafka.groups.epochs;

import io.sluice.gatewaykafka.groups.members.GroupProtocol;
import io.sluice.gatewaykafka.groups.members.JoinOutcome;
import io.sluice.gatewaykafka.groups.members.MemberIdentity;
import io.sluice.gatewaykafka.groups.members.MemberProfile;
import io.sluice.gatewaykafka.groups.members.MemberStanding;
import io.sluice.gatewaykafka.groups.members.OfferedIds;
import io.sluice.gatewaykafka.groups.members.SyncOutcome;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.protocol.ConsumerGroupEntries;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves the classic members of a group with member epochs (ADR 0244). None of them is the leader. Each is asked to
 * rejoin when it has partitions to release or to gain. Its JoinGroup reports the partitions that it still uses, and its
 * SyncGroup fetches those that it may use.
 */
record ClassicMembers(EpochMembership group) {
    /** @param newId for a member that has none */
    Future<JoinOutcome> join(
            MemberIdentity who,
            MemberProfile profile,
            ClassicSubscription subscription,
            Supplier<String> newId,
            boolean takesOffer,
            TopicCatalog catalog) {
        EpochMember known = group.roster.find(who);
        KafkaError error = checkJoin(who, profile, known);
        if (error != KafkaError.NONE) {
            return group.afterStoring("", JoinOutcome.refused(error, who.memberId()));
        }
        boolean isNew = who.memberId().isEmpty();
        MemberIdentity identity = isNew ? new MemberIdentity(newId.get(), who.instanceId()) : who;
        if (isNew && takesOffer && who.instanceId() == null) {
            return Future.succeededFuture(offer(identity.memberId(), profile));
        }
        EpochMember asked = EpochMember.classic(
                identity, profile, group.interestOf(subscription.topics(), "", null, catalog.access()));
        error = group.checkRoom(asked, known);
        if (error != KafkaError.NONE) {
            return group.afterStoring("", JoinOutcome.refused(error, who.memberId()));
        }
        group.offeredIds.remove(identity.memberId());
        return reconcile(group.accept(asked, known, isNew, catalog), subscription, known == null);
    }

    private JoinOutcome offer(String id, MemberProfile profile) {
        if (!group.offeredIds.hasRoom(group.roster.byId.size())) {
            return JoinOutcome.refused(KafkaError.GROUP_MAX_SIZE_REACHED, "");
        }
        return group.host.reserve(OfferedIds.HEAP_BYTES)
                ? group.offeredIds.offer(id, profile)
                : JoinOutcome.refused(KafkaError.COORDINATOR_LOAD_IN_PROGRESS, "");
    }

    private KafkaError checkJoin(MemberIdentity who, MemberProfile profile, @Nullable EpochMember known) {
        if (!profile.hasValidSession()) {
            return KafkaError.INVALID_SESSION_TIMEOUT;
        }
        // The members must agree on an assignor when the group becomes classic again.
        Set<String> shared = new HashSet<>(profile.protocols().keySet());
        for (EpochMember other : group.roster.all()) {
            if (other.classic != null && !other.equals(known)) {
                shared.retainAll(other.classic.protocols());
            }
        }
        if (shared.isEmpty()) {
            return KafkaError.INCONSISTENT_GROUP_PROTOCOL;
        }
        return who.memberId().isEmpty() || known == null && group.offeredIds.contains(who)
                ? KafkaError.NONE
                : MemberStanding.check(who, standing(who, known));
    }

    /** The id of a member of the other protocol is unknown to classic requests. */
    private static @Nullable MemberStanding standing(MemberIdentity who, @Nullable EpochMember known) {
        return known == null || known.classic == null && known.id().equals(who.memberId())
                ? null
                : new MemberStanding(known.id(), known.epoch, known.heard);
    }

    /**
     * Responds to a JoinGroup that was open in the classic group when that group handed this member over, or replaced
     * it.
     */
    Future<JoinOutcome> resumeJoin(MemberIdentity who, MemberProfile profile) {
        EpochMember member = group.roster.byId.get(who.memberId());
        return member == null
                ? group.afterStoring("", JoinOutcome.refused(KafkaError.FENCED_INSTANCE_ID, who.memberId()))
                : reconcile(member, Objects.requireNonNull(ClassicSubscription.read(profile.metadata())), false);
    }

    private Future<JoinOutcome> reconcile(EpochMember member, ClassicSubscription subscription, boolean enters) {
        EpochRoster roster = group.roster;
        boolean hadStaleClaims = member.hasStaleClaims();
        if (member.epoch != roster.generation) {
            member.epoch = roster.generation;
            roster.changedMembers.add(member.id());
        }
        Set<AssignedPartition> owned = ProtocolChange.byId(subscription.owned(), group.host::topic);
        if ((enters || hadStaleClaims) && !owned.isEmpty()) {
            // franz-go keeps its partitions when it is expelled. An empty assignment makes it release them.
            member.noteStaleClaims();
        } else {
            if (hadStaleClaims) {
                roster.release(member);
            }
            moveTowardsTarget(member, owned);
        }
        member.owesSync = true;
        member.step.start(member.details.rebalanceTimeoutMs());
        GroupProtocol protocol = new GroupProtocol(
                ConsumerGroupEntries.CONSUMER_TYPE,
                Objects.requireNonNull(member.classic).assignor());
        return group.afterStoring(
                member.id(),
                new JoinOutcome(
                        KafkaError.NONE,
                        member.epoch,
                        protocol,
                        "",
                        /* skipsAssignment= */ false,
                        member.id(),
                        List.of()));
    }

    private void moveTowardsTarget(EpochMember member, Set<AssignedPartition> owned) {
        releaseUnless(owned, member);
        if (member.revoking.isEmpty() && group.roster.revoke(member)) {
            member.revocation.start(member.details.rebalanceTimeoutMs());
            releaseUnless(owned, member);
        }
        group.roster.grant(member);
    }

    private void releaseUnless(Set<AssignedPartition> owned, EpochMember member) {
        if (!member.revoking.isEmpty() && Collections.disjoint(owned, member.revoking)) {
            group.roster.release(member);
        }
    }

    Future<SyncOutcome> sync(MemberIdentity who, int generation, GroupProtocol protocol) {
        EpochMember member = group.roster.find(who);
        KafkaError error = MemberStanding.check(who, generation, standing(who, member));
        if (member == null || member.classic == null || error != KafkaError.NONE) {
            return group.afterStoring("", SyncOutcome.refused(error));
        }
        boolean agrees = protocol.equals(GroupProtocol.UNNAMED)
                || ConsumerGroupEntries.CONSUMER_TYPE.equals(protocol.type())
                        && member.classic.protocols().stream().anyMatch(name -> name.equals(protocol.name()));
        if (!agrees) {
            return group.afterStoring("", SyncOutcome.refused(KafkaError.INCONSISTENT_GROUP_PROTOCOL));
        }
        member.hear(group.host);
        member.owesSync = false;
        member.step.stop();
        ByteBuffer assignment = ClassicSubscription.writeAssignment(ProtocolChange.assignedByName(member, group.host));
        return group.afterStoring(member.id(), new SyncOutcome(KafkaError.NONE, protocol, assignment));
    }

    Future<KafkaError> heartbeat(MemberIdentity who, int generation, TopicCatalog catalog) {
        EpochMember member = group.roster.find(who);
        KafkaError error = MemberStanding.check(who, generation, standing(who, member));
        if (member == null || error != KafkaError.NONE) {
            return group.afterStoring("", error);
        }
        member.hear(group.host);
        EpochMember asked = new EpochMember(
                member.identity, member.details, group.interestOf(null, null, member.interest, catalog.access()));
        asked.classic = member.classic;
        if (group.checkRoom(asked, member) == KafkaError.NONE) {
            group.accept(asked, member, false, catalog);
        }
        boolean mustJoin = mustJoin(member);
        if (!mustJoin) {
            member.step.stop();
        } else if (!member.step.isRunning()) {
            member.step.start(member.details.rebalanceTimeoutMs());
        }
        return group.afterStoring(member.id(), mustJoin ? KafkaError.REBALANCE_IN_PROGRESS : KafkaError.NONE);
    }

    /**
     * Returns whether the member must rejoin. No client sends a heartbeat while its SyncGroup is due, unless its
     * JoinGroup has arrived twice.
     */
    private boolean mustJoin(EpochMember member) {
        EpochRoster roster = group.roster;
        return member.owesSync
                || member.hasStaleClaims()
                || !member.revoking.isEmpty()
                || !member.target.containsAll(member.assigned)
                || !roster.grantable(member).isEmpty()
                || roster.hasOnlyClassicMembers() && member.epoch != roster.generation;
    }
}
