package io.sluice.gatewaykafka.groups.epochs;

import io.sluice.gatewaykafka.groups.members.GroupMembers;
import io.sluice.gatewaykafka.groups.members.GroupMembership;
import io.sluice.gatewaykafka.groups.members.GroupProtocol;
import io.sluice.gatewaykafka.groups.members.JoinOutcome;
import io.sluice.gatewaykafka.groups.members.MemberHandover;
import io.sluice.gatewaykafka.groups.members.MemberIdentity;
import io.sluice.gatewaykafka.groups.members.MemberProfile;
import io.sluice.gatewaykafka.groups.members.SyncOutcome;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.queuegroups.api.sessionstate.StoredConsumerGroup;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Gives each request of a member to the protocol that its group has now, and changes that protocol (ADR 0244). A group
 * gets member epochs with its first member that asks for them, and is classic again when only classic ones are left.
 *
 * <p>Where the two kinds cannot share the partitions, the later one waits until the other has left. A static member
 * that waits removes its predecessor, whose partitions nobody would read meanwhile. <em>Confined to:</em> one thread.
 */
public final class ProtocolSwitch {
    /**
     * After a change, or an attempt at one, the next attempt waits a millisecond for each this many bytes that were
     * read.
     */
    private static final int READ_BYTES_PER_MS = 1_024;

    /** The next attempt also waits a millisecond for each this many names that were looked up. */
    private static final int NAMES_PER_MS = 10;

    private static final String TOO_EARLY = "not all nodes support mixed groups yet: " + FormatVersion.REMEDY;

    private final GroupMembership.Host classicHost;
    private final EpochHost epochHost;
    private final StoredConsumerGroup stored;
    private GroupMembers members;
    private long pauseMs;

    public ProtocolSwitch(GroupMembership.Host classicHost, EpochHost epochHost, StoredConsumerGroup stored) {
        this.classicHost = classicHost;
        this.epochHost = epochHost;
        this.stored = stored;
        EpochMembership withEpochs = EpochMembership.load(epochHost, stored);
        this.members = withEpochs == null ? new GroupMembership(classicHost, stored) : withEpochs;
    }

    /** Valid until the next other call. */
    public GroupMembers members() {
        return members;
    }

    /** Serves JoinGroup. */
    public Future<JoinOutcome> join(
            MemberIdentity who,
            String type,
            MemberProfile profile,
            boolean takesOffer,
            Supplier<TopicCatalog> catalog) {
        if (members instanceof GroupMembership classic) {
            return classic.join(who, type, profile, takesOffer);
        } else if (members.isIdle()) {
            GroupMembership classic = new GroupMembership(classicHost, stored);
            Future<JoinOutcome> response = classic.join(who, type, profile, takesOffer);
            members = classic.isIdle() ? members : classic;
            return response;
        } else if (!type.equals(ConsumerGroupEntries.CONSUMER_TYPE)) {
            return Future.succeededFuture(JoinOutcome.refused(KafkaError.INCONSISTENT_GROUP_PROTOCOL, who.memberId()));
        }
        EpochMembership mixed = (EpochMembership) members;
        boolean allowed = mixed.roster.classicCount > 0 || epochHost.allows(FormatFeature.MIXED_GROUPS);
        ClassicSubscription subscription = allowed ? ClassicSubscription.read(profile.metadata()) : null;
        if (subscription == null) {
            reportWait(allowed ? "the subscription of a classic member is malformed, or exceeds 256 kB" : TOO_EARLY);
            JoinOutcome wait = JoinOutcome.refused(KafkaError.COORDINATOR_LOAD_IN_PROGRESS, who.memberId());
            EpochMember former = who.memberId().isEmpty() ? mixed.roster.find(who) : null;
            return former != null && former.paused
                    ? mixed.remove(List.of(former.identity)).map(wait)
                    : Future.succeededFuture(wait);
        }
        Supplier<String> newId = () -> GroupMembership.newId(classicHost, who, profile);
        return new ClassicMembers(mixed).join(who, profile, subscription, newId, takesOffer, catalog.get());
    }

    /** Serves SyncGroup. */
    public Future<SyncOutcome> sync(
            MemberIdentity who, int generation, GroupProtocol protocol, Map<String, ByteBuffer> assignments) {
        return members instanceof GroupMembership classic
                ? classic.sync(who, generation, protocol, assignments)
                : new ClassicMembers((EpochMembership) members).sync(who, generation, protocol);
    }

    /** Serves Heartbeat. */
    public Future<KafkaError> heartbeat(MemberIdentity who, int generation, Supplier<TopicCatalog> catalog) {
        return members instanceof GroupMembership classic
                ? Future.succeededFuture(classic.heartbeat(who, generation))
                : new ClassicMembers((EpochMembership) members).heartbeat(who, generation, catalog.get());
    }

    /** Serves ConsumerGroupHeartbeat. */
    public Future<BeatOutcome> heartbeat(MemberBeat beat, TopicCatalog catalog) {
        if (!(members instanceof GroupMembership classic)) {
            return ((EpochMembership) members).heartbeat(beat, catalog);
        }
        ConsumerGroupEntries.Head head = classic.head();
        if (beat.epoch() != MemberBeat.JOINS) {
            return epochHost.write(Map.of()).map(BeatOutcome.ofStranger(beat));
        } else if (classic.isIdle()) {
            EpochMembership withEpochs = EpochMembership.after(epochHost, head.generation());
            Future<BeatOutcome> response = withEpochs.heartbeat(beat, catalog);
            if (withEpochs.head().memberCount() > 0) {
                takeOver(classic, withEpochs);
            }
            return response;
        } else if (head.memberCount() > 0 && !head.protocolType().equals(ConsumerGroupEntries.CONSUMER_TYPE)) {
            return Future.succeededFuture(BeatOutcome.refused(
                    KafkaError.GROUP_ID_NOT_FOUND, "the group's members are not consumers: choose another group.id"));
        }
        return epochHost.allows(FormatFeature.MIXED_GROUPS)
                ? upgrade(classic, beat, catalog)
                : await(classic, beat, reportWait(TOO_EARLY));
    }

    /** The group stays classic unless the newcomer is admitted. */
    private Future<BeatOutcome> upgrade(GroupMembership classic, MemberBeat beat, TopicCatalog catalog) {
        MemberHandover handover = pauseMs > 0 ? null : classic.handover();
        if (handover == null) {
            return await(classic, beat, "can change its protocol in a moment");
        }
        BoundedLookup lookup = new BoundedLookup(epochHost);
        ProtocolChange.Outcome outcome = ProtocolChange.toRoster(handover, epochHost, lookup);
        pauseMs = Math.min(handover.sizeBytes(), ProtocolChange.MAX_BYTES) / READ_BYTES_PER_MS
                + lookup.nameCount() / NAMES_PER_MS;
        if (outcome instanceof ProtocolChange.Refused refused) {
            return await(classic, beat, reportWait(refused.reason()));
        }
        EpochMembership mixed = new EpochMembership(epochHost, ((ProtocolChange.Adopted) outcome).roster(), true);
        Future<BeatOutcome> response = mixed.heartbeat(beat, catalog);
        if (mixed.roster.classicCount < mixed.roster.byId.size()) {
            takeOver(classic, mixed);
        }
        return response;
    }

    private void takeOver(GroupMembership classic, EpochMembership withEpochs) {
        members = withEpochs;
        classic.giveWay(new ClassicMembers(withEpochs)::resumeJoin);
    }

    /** @param what continues a sentence whose subject is the group */
    private static Future<BeatOutcome> await(GroupMembership classic, MemberBeat beat, String what) {
        classic.fencePredecessor(beat.who());
        return Future.succeededFuture(
                BeatOutcome.refused(KafkaError.COORDINATOR_LOAD_IN_PROGRESS, "the consumer group " + what));
    }

    private String reportWait(String reason) {
        String what = "has members with group.protocol="
                + ConsumerGroupEntries.groupProtocol(members.head().protocolType())
                + ", and those with the other protocol get no partitions until these have left, since " + reason;
        epochHost.report(what);
        return what;
    }

    /** As {@link GroupMembers#pass}. */
    public void pass(long elapsedMs, Predicate<String> held) {
        pauseMs = Math.max(0, pauseMs - elapsedMs);
        members.pass(elapsedMs, held);
        MemberHandover handover = members instanceof EpochMembership mixed ? ProtocolChange.toClassic(mixed) : null;
        if (handover != null) {
            members = GroupMembership.adopt(classicHost, handover);
        }
    }
}
