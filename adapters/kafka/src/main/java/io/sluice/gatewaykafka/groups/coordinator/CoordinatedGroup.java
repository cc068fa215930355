package io.sluice.gatewaykafka.groups.coordinator;

import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.session.GroupRetention;
import io.sluice.gateway.spi.session.GroupSessionState;
import io.sluice.gatewaykafka.groups.epochs.BeatOutcome;
import io.sluice.gatewaykafka.groups.epochs.EpochMembership;
import io.sluice.gatewaykafka.groups.epochs.MemberBeat;
import io.sluice.gatewaykafka.groups.epochs.ProtocolSwitch;
import io.sluice.gatewaykafka.groups.members.GroupMembers;
import io.sluice.gatewaykafka.groups.members.GroupMembership;
import io.sluice.gatewaykafka.groups.members.GroupPhase;
import io.sluice.gatewaykafka.groups.members.GroupProtocol;
import io.sluice.gatewaykafka.groups.members.JoinOutcome;
import io.sluice.gatewaykafka.groups.members.MemberIdentity;
import io.sluice.gatewaykafka.groups.members.MemberProfile;
import io.sluice.gatewaykafka.groups.members.SyncOutcome;
import io.sluice.gatewaykafka.link.ConnectionHold;
import io.sluice.gatewaykafka.link.KafkaNode;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.ConsumerGroupEntries.CommittedOffset;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.PresenceState;
import io.sluice.queuegroups.api.sessionstate.StoredConsumerGroup;
import io.sluice.queuegroups.api.transaction.StepOutcome;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.Permissions;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The members and offsets of one consumer group, while this node coordinates it. Its futures fail with a
 * {@link GroupRefusal}.
 *
 * <p><em>Invariants:</em> a response about offsets is sent only after a command in the log, so a coordinator that was
 * replaced sends none. <em>Confined to:</em> the group's event loop.
 */
public final class CoordinatedGroup {
    private static final long RETENTION_WITHOUT_OFFSETS_MS = TimeUnit.MINUTES.toMillis(10);

    /** A group without members stays loaded for this time after a commit, since another commit is likely. */
    private static final int LINGER_MS = 10_000;

    private static final int HOLD_BYTES = 160;

    private static final int OUTDATED_CLIENT_MS = 10_000;

    /** The default of {@code max.poll.interval.ms}: an application notices the loss only when it polls. */
    private static final int LOST_MEMBER_MS = 300_000;

    private final ConsumerGroupKey key;
    private final KafkaNode node;
    private final GroupSessionState sessionState;
    private final TransactedOffsets transacted;
    private final GroupRetention retention;
    private final StoredConsumerGroup stored;
    private final MemberStore store = new MemberStore();
    private final EpochSurroundings surroundings;
    private final ProtocolSwitch protocols;
    private final HeapCharge membersHeap;
    private final OutdatedClients<ClientName> outdated = new OutdatedClients<>(OUTDATED_CLIENT_MS);
    private final OutdatedClients<String> lostMembers = new OutdatedClients<>(LOST_MEMBER_MS);

    /** By member id, the hold state of the connection on which the member's latest request arrived. */
    private final Map<String, ConnectionHold> holds = new HashMap<>();

    private long lingerMs;
    private boolean deleted;

    /** Whether a commit that does not fit may scan all offsets for void ones. This is allowed once in each tick. */
    private boolean mayPrune = true;

    CoordinatedGroup(ConsumerGroupKey key, KafkaNode node, GroupSessionState sessionState) {
        this.key = key;
        this.node = node;
        this.sessionState = sessionState;
        this.transacted = new TransactedOffsets(key, sessionState);
        this.retention = new GroupRetention(sessionState, node.directory(), node.admin());
        this.stored = sessionState.stored();
        this.surroundings = new EpochSurroundings(key, node, sessionState, store::reserve);
        this.protocols = new ProtocolSwitch(store, surroundings, stored);
        this.membersHeap = sessionState.heap().part(protocols.members().heapBytes());
    }

    public GroupMembers members() {
        return protocols.members();
    }

    public boolean exists() {
        return !members().isIdle() || stored.head() != null;
    }

    /** A clock for timing work on the group's loop. */
    public long nowNs() {
        return sessionState.nowNs();
    }

    /** Records the connection of a member, so that the member's timeouts pause while that connection is held. */
    public void heardOn(String memberId, ConnectionHold hold) {
        if (members().has(memberId)) {
            holds.put(memberId, hold);
        }
    }

    /** Serves JoinGroup. */
    public Future<JoinOutcome> join(
            MemberIdentity who, String type, MemberProfile profile, boolean takesOffer, Permissions permissions) {
        return protocols.join(who, type, profile, takesOffer, () -> surroundings.catalog(permissions));
    }

    /** Serves SyncGroup. */
    public Future<SyncOutcome> sync(
            MemberIdentity who, int generation, GroupProtocol protocol, Map<String, ByteBuffer> assignments) {
        return protocols.sync(who, generation, protocol, assignments);
    }

    /** Serves ConsumerGroupHeartbeat. */
    public Future<BeatOutcome> heartbeat(MemberBeat beat, Permissions permissions) {
        return protocols.heartbeat(beat, surroundings.catalog(permissions)).andThen(response -> {
            if (beat.epoch() == MemberBeat.JOINS) {
                lostMembers.remove(beat.who().memberId());
            } else if (response.succeeded() && response.result().error() == KafkaError.UNKNOWN_MEMBER_ID) {
                lostMembers.add(beat.who().memberId());
            }
        });
    }

    /** Serves Heartbeat. */
    public Future<KafkaError> heartbeat(
            ClientName client, MemberIdentity who, int generation, Permissions permissions) {
        noteIfOutdated(client, who, generation);
        return protocols.heartbeat(who, generation, () -> surroundings.catalog(permissions));
    }

    /**
     * Records a client that names a generation which the empty group should have passed. A group begins a new
     * generation when its last member leaves, so this group must have lost its state in another way.
     */
    private void noteIfOutdated(ClientName client, MemberIdentity who, int generation) {
        ConsumerGroupEntries.Head head = members().head();
        if (head.memberCount() == 0 && !who.memberId().isEmpty() && generation >= Math.max(1, head.generation())) {
            outdated.add(client);
        }
    }

    public Future<Void> commit(ClientName client, MemberIdentity who, int generation, List<CommittedOffset> offsets) {
        if (isOutdated(client, who, generation)) {
            return GroupRefusal.of(KafkaError.UNKNOWN_MEMBER_ID);
        }
        KafkaError error = admit(who, generation, offsets);
        if (error != KafkaError.NONE) {
            return GroupRefusal.of(error);
        }
        return changesFor(offsets).compose(changes -> retention.commit(offsets, () -> sessionState.write(changes)));
    }

    /**
     * Stages offsets in a transaction. As in Kafka, a transaction need not name a member, and one that does may commit
     * during a rebalance.
     */
    public Future<StepOutcome.Status> stage(
            ClientName client,
            String name,
            TransactionStep.Writer writer,
            MemberIdentity who,
            int generation,
            List<CommittedOffset> offsets) {
        boolean anonymous = generation < 0 && who.memberId().isEmpty() && who.instanceId() == null;
        if (isOutdated(client, who, generation)) {
            return GroupRefusal.of(KafkaError.UNKNOWN_MEMBER_ID);
        }
        KafkaError error = anonymous ? KafkaError.NONE : admit(who, generation, offsets);
        return switch (error) {
            case NONE, REBALANCE_IN_PROGRESS ->
                changesFor(offsets)
                        .compose(changes -> retention.commit(offsets, () -> transacted.stage(name, writer, changes)));
            case GROUP_ID_NOT_FOUND, STALE_MEMBER_EPOCH, FENCED_MEMBER_EPOCH ->
                GroupRefusal.of(KafkaError.ILLEGAL_GENERATION);
            default -> GroupRefusal.of(error);
        };
    }

    private boolean isOutdated(ClientName client, MemberIdentity who, int generation) {
        noteIfOutdated(client, who, generation);
        return generation < 0 && (outdated.contains(client) || lostMembers.contains(who.memberId()));
    }

    private KafkaError admit(MemberIdentity who, int generation, List<CommittedOffset> offsets) {
        return generation >= 0 && !exists()
                ? KafkaError.GROUP_ID_NOT_FOUND
                : members().admitCommit(who, generation, offsets);
    }

    /**
     * Returns the changes of entries that store these offsets, or a refusal if they do not fit. The future is already
     * complete.
     */
    private Future<Map<String, String>> changesFor(List<CommittedOffset> offsets) {
        Map<String, String> changes = stored.commit(key.groupId(), members().head(), offsets);
        lingerMs = LINGER_MS;
        if (fits(changes)) {
            return Future.succeededFuture(changes);
        }
        Map<String, String> pruned = removalOfVoidOffsets();
        pruned.putAll(changes);
        return fits(pruned) ? Future.succeededFuture(pruned) : GroupRefusal.of(KafkaError.INVALID_COMMIT_OFFSET_SIZE);
    }

    private boolean fits(Map<String, String> changes) {
        long moreBytes = 0;
        for (Map.Entry<String, String> each : changes.entrySet()) {
            String name = each.getKey();
            moreBytes += PresenceState.entryBytes(name, each.getValue())
                    - PresenceState.entryBytes(name, stored.entries().getOrDefault(name, ""));
        }
        return moreBytes <= 0 || sessionState.offsetBytes() + moreBytes <= StoredConsumerGroup.MAX_OFFSET_BYTES;
    }

    /** Checks the member that an OffsetFetch names. A client that is not a member sends a negative epoch. */
    public Future<Void> admitFetch(String memberId, int epoch) {
        KafkaError error = epoch >= 0 && members() instanceof EpochMembership
                ? members().admitCommit(new MemberIdentity(memberId, null), epoch, List.of())
                : KafkaError.NONE;
        return error == KafkaError.NONE ? Future.succeededFuture() : GroupRefusal.of(error);
    }

    /**
     * Makes those of the topics to which the members subscribe retain their records, if they have {@code keepUnacked}.
     * A consumer asks for its offsets before it reads.
     */
    public Future<Void> retain(List<String> topics) {
        Set<String> lacking = topics.stream()
                .filter(topic -> retention.lacksSubscription(MappedNames.queue(topic)))
                .collect(Collectors.toSet());
        Set<String> subscribed = lacking.isEmpty() ? null : members().subscribedAmong(lacking);
        return subscribed == null
                ? Future.succeededFuture()
                : retention.subscribe(
                        subscribed.stream().map(MappedNames::queue).toList());
    }

    /**
     * Returns the changes that remove the offsets of deleted topics. Such offsets stay until their space is needed,
     * since a topic may be undeleted.
     */
    private Map<String, String> removalOfVoidOffsets() {
        Map<String, String> removal = new LinkedHashMap<>();
        GroupView home = key.homeIfCoordinatedBy(node);
        if (home != null && mayPrune) {
            mayPrune = false;
            for (CommittedOffset offset : stored.offsets()) {
                if (OffsetValidity.of(offset, home.queues().get(offset.queue()), node) == OffsetValidity.VOID) {
                    removal.put(offset.name(), "");
                }
            }
        }
        return removal;
    }

    /**
     * Reads the committed offsets.
     *
     * @param names the names of the offsets' entries; null for all
     */
    public Future<ReadOffsets> offsets(@Nullable Set<String> names) {
        Map<String, String> entries = stored.entries();
        long storedBytes = names == null || transacted.copiesAll(names)
                ? sessionState.offsetBytes()
                : names.stream()
                        .mapToLong(name -> entries.getOrDefault(name, "").length())
                        .sum();
        return sessionState.read(storedBytes, () -> transacted.read(names));
    }

    /**
     * Deletes offsets, and completes with the topics whose offsets stay because members subscribe to them.
     *
     * @param namesByTopic the names of the offsets' entries
     */
    public Future<Set<String>> deleteOffsets(Map<String, List<String>> namesByTopic) {
        Set<String> subscribed = members().subscribedAmong(namesByTopic.keySet());
        if (!exists() || subscribed == null) {
            return GroupRefusal.of(exists() ? KafkaError.NON_EMPTY_GROUP : KafkaError.GROUP_ID_NOT_FOUND);
        }
        Map<String, String> removal = new HashMap<>();
        namesByTopic.forEach((topic, names) -> {
            if (!subscribed.contains(topic)) {
                names.forEach(name -> removal.put(name, ""));
                removal.putAll(stored.unsubscribing(MappedNames.queue(topic)));
            }
        });
        return sessionState.write(removal).map(subscribed);
    }

    /**
     * Deletes the group, if it has no members.
     *
     * @param permitted whether the caller may delete the offsets of a queue
     */
    public Future<Void> delete(Predicate<String> permitted) {
        if (!exists() || members().phase() != GroupPhase.EMPTY) {
            return GroupRefusal.of(exists() ? KafkaError.NON_EMPTY_GROUP : KafkaError.GROUP_ID_NOT_FOUND);
        }
        if (!stored.offsets().stream().map(CommittedOffset::queue).allMatch(permitted)) {
            return GroupRefusal.of(KafkaError.GROUP_AUTHORIZATION_FAILED);
        }
        // Write the deletion first: a release alone would also succeed for a coordinator that was replaced.
        deleted = true;
        return sessionState
                .write(stored.deletion(sessionState.pendingNames()))
                .onSuccess(done -> sessionState.release(0));
    }

    /** Returns whether this node still coordinates the group. It is checked after the claim, which may take long. */
    boolean serves() {
        return !deleted && !sessionState.hasEnded() && key.homeIfCoordinatedBy(node) != null;
    }

    void pass(long elapsedMs) {
        protocols.pass(
                elapsedMs, id -> holds.getOrDefault(id, ConnectionHold.NONE).isHeld());
        holds.keySet().removeIf(id -> !members().has(id));
        outdated.pass(elapsedMs);
        lostMembers.pass(elapsedMs);
        membersHeap.set(members().heapBytes()
                + (long) HOLD_BYTES * holds.size()
                + outdated.heapBytes()
                + lostMembers.heapBytes());
        lingerMs -= elapsedMs;
        mayPrune = true;
        if (members().isIdle()
                && lingerMs <= 0
                && outdated.isEmpty()
                && lostMembers.isEmpty()
                && !sessionState.isBusy()) {
            long retentionMs = sessionState.offsetBytes() > 0 || !sessionState.isExact()
                    ? GroupSessionState.RETENTION_MS
                    : RETENTION_WITHOUT_OFFSETS_MS;
            sessionState.release(stored.entries().isEmpty() ? 0 : retentionMs);
        } else if (key.homeIfCoordinatedBy(node) == null) {
            sessionState.close();
        }
    }

    private final class MemberStore implements GroupMembership.Host {
        private Future<Void> latest = Future.succeededFuture();
        private long storeCount;

        /**
         * Stores the members. If they do not fit, only the head is stored, and they join the next coordinator as new
         * members.
         */
        @Override
        public Future<Void> store(ConsumerGroupEntries.Head head, Map<String, String> entries) {
            long number = ++storeCount;
            latest = write(head, entries)
                    .recover(cause -> number == storeCount ? write(head, Map.of()) : latest)
                    .onFailure(cause -> sessionState.close());
            return latest;
        }

        private Future<Void> write(ConsumerGroupEntries.Head head, Map<String, String> entries) {
            return sessionState.write(stored.rebalance(key.groupId(), head, entries, sessionState.pendingNames()));
        }

        @Override
        public void abandonStores() {
            storeCount++;
            latest = Future.succeededFuture();
        }

        /** Charges the heap in advance. The next {@link #pass} corrects the charge. */
        @Override
        public boolean reserve(long bytes) {
            String refusal = membersHeap.refusal(bytes);
            if (refusal == null) {
                membersHeap.add(bytes);
            } else {
                sessionState.reportNoRoom(refusal);
            }
            return refusal == null;
        }

        @Override
        public String uniqueText() {
            return UUID.randomUUID().toString();
        }
    }
}
