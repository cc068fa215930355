package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.sessionstate.StoredConsumerGroup;
import io.sluice.queuegroups.api.sessionstate.StoredMqttSession;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.DueTimes;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores the {@link SessionState}s of one group, and manages their life cycle. {@link SessionStateCommands} and the
 * group's ticks drive it.
 *
 * <p>A connection <em>claims</em> a session state and is then attached to it. After the connection has ended, the
 * session state remains until its expiry, and another connection may resume it. {@link StoredWill} says when its will
 * is published. When the session state ends, its exclusive queues are deleted with their messages, and so are the
 * subscriptions that only it owns, unless their queue's definition lists them. Expiry and the delay of a will count on
 * the group's idle clock.
 *
 * <p><em>Invariants:</em> each connection has at most one session state. So has each non-empty client id, but Kafka's
 * consumer groups have their own namespace. A will is pinned exactly once: by its session state, by an outbox or by its
 * queue.
 */
public final class SessionStates {
    private static final int WILL_RETRY_MS = 1_000;

    private final GroupContext context;
    private final Queues queues;
    private final TemporaryQueues temporaryQueues;
    final OwnedSubscriptions owned;
    private final StateMap<SessionState> sessionStates = new StateMap<>();
    /** The ids of the session states that have a client id, except Kafka's consumer groups. */
    private final TreeMap<String, Long> byClientId = new TreeMap<>();
    /** The ids of the session states that are Kafka consumer groups, by client id. */
    private final TreeMap<String, Long> consumerGroups = new TreeMap<>();
    /** The ids of the session states that have a connection, by the sender of the CLAIM. */
    private final Map<ClientKey, Long> byClient = new LinkedHashMap<>();

    private final DueTimes due = new DueTimes();
    private long lastId;
    private long heapBytes;
    private long willBytes;

    SessionStates(GroupContext context, Queues queues, Consumers consumers, TemporaryQueues temporaryQueues) {
        this.context = context;
        this.queues = queues;
        this.temporaryQueues = temporaryQueues;
        this.owned = new OwnedSubscriptions(queues, consumers);
    }

    public int size() {
        return sessionStates.size();
    }

    long heapBytes() {
        return heapBytes + willBytes;
    }

    Wills wills() {
        return new Wills(context, queues);
    }

    SessionAccess access() {
        return new SessionAccess(context, queues, this, temporaryQueues);
    }

    SessionStateQueries queries() {
        return new SessionStateQueries(context, this, temporaryQueues);
    }

    /** Returns the id of the session state that this sender has claimed, or 0 if there is none. */
    public long idOf(ClientKey client) {
        return byClient.getOrDefault(client, 0L);
    }

    @Nullable
    SessionState find(long id) {
        return sessionStates.find(id);
    }

    /**
     * Returns the session state to which the sender of a CLAIM is attached, or null if it has lost it or never had one.
     */
    @Nullable
    SessionState find(ClientKey client) {
        return find(idOf(client));
    }

    /**
     * Returns the session state with this client id, or else the consumer group with it, or null if there is neither.
     */
    @Nullable
    SessionState find(String clientId) {
        return find(byClientId.getOrDefault(clientId, consumerGroups.getOrDefault(clientId, 0L)));
    }

    /**
     * Returns the session state that a claim with this client id would take over, or null. The API key only selects the
     * namespace, so the result may belong to another key.
     */
    @Nullable
    SessionState find(String clientId, String keyName) {
        return find(clientIdsFor(keyName).getOrDefault(clientId, 0L));
    }

    /**
     * Returns the index of client ids for an API key. Consumer groups have a separate namespace, so that other clients
     * may use any id.
     */
    private Map<String, Long> clientIdsFor(String keyName) {
        return StoredConsumerGroup.isCoordinator(keyName) ? consumerGroups : byClientId;
    }

    /** Returns the session state with the next greater id, or null. */
    @Nullable
    SessionState afterId(long id) {
        return sessionStates.after(id);
    }

    /** Returns the consumer group with the next greater client id, or null. */
    @Nullable
    SessionState nextConsumerGroup(String clientId) {
        String next = consumerGroups.higherKey(clientId);
        return next == null ? null : findConsumerGroup(next);
    }

    @Nullable
    SessionState findConsumerGroup(String clientId) {
        return find(consumerGroups.getOrDefault(clientId, 0L));
    }

    /**
     * Changes the entries of all consumer groups outside the log. Use it only on a machine that no node runs.
     *
     * @param change receives Kafka's group id and the entries of each consumer group, and returns the entries to set
     */
    public void changeConsumerGroups(BiFunction<String, StoredConsumerGroup, Map<String, String>> change) {
        for (long id : consumerGroups.values()) {
            SessionState sessionState = sessionStates.get(id);
            StoredConsumerGroup stored = sessionState.asConsumerGroup();
            setAndReschedule(
                    sessionState,
                    change.apply(ConsumerGroupEntries.groupId(sessionState.clientId, stored.entries()), stored));
        }
    }

    /**
     * Like {@link #set}, but also updates the due time. That is needed for a consumer group that may have no
     * connection, since the change then postpones its expiry.
     */
    void setAndReschedule(SessionState sessionState, Map<String, String> entries) {
        set(sessionState, entries);
        due.set(sessionState.id, sessionState.dueMs());
    }

    /** Creates a session state. The caller must attach a connection next, or call {@link #setAndReschedule}. */
    SessionState create(String clientId, String keyName) {
        SessionState sessionState = new SessionState(++lastId, clientId, keyName);
        add(sessionState);
        return sessionState;
    }

    private void add(SessionState sessionState) {
        sessionStates.put(sessionState.id, sessionState);
        if (!sessionState.clientId.isEmpty()) {
            clientIdsFor(sessionState.keyName).put(sessionState.clientId, sessionState.id);
        }
        heapBytes += sessionState.heapBytes();
    }

    /**
     * Attaches a connection, and resets the numbering of changes. It closes the consumers of the subscriptions that
     * only this session state owns. A consumer group records the new claim, which fences the earlier ones.
     *
     * @param will replaces the previous will, which is discarded without being published; null for none
     */
    void attach(SessionState sessionState, ClientKey client, @Nullable StoredWill will) {
        sessionState.subscriptions.forEach(
                each -> owned.closeConsumers(each, "another connection resumed the presence"));
        dropWill(sessionState);
        sessionState.client = client;
        noteConnectionChange(sessionState);
        sessionState.serial = 0;
        sessionState.will = will;
        if (sessionState.isConsumerGroup()) {
            set(sessionState, sessionState.asConsumerGroup().nextClaim(sessionState.id));
        }
        index(sessionState);
    }

    private void noteConnectionChange(SessionState sessionState) {
        sessionState.sinceMs = context.nowMs();
        if (sessionState.connectionRestartsExpiry()) {
            sessionState.idleSinceMs = context.idleClock().nowMs();
        }
    }

    /** Registers the session state's connection and due time, and pins its will. */
    private void index(SessionState sessionState) {
        if (sessionState.client != null) {
            byClient.put(sessionState.client, sessionState.id);
        }
        if (sessionState.will != null) {
            context.ledger().acquire(sessionState.will.run());
            willBytes += sessionState.will.bytesBeforeBody().length;
        }
        due.set(sessionState.id, sessionState.dueMs());
    }

    /** If the session state has a connection, notifies that connection of the reason and detaches it. */
    void disconnect(SessionState sessionState, ErrorCode code, String why) {
        ClientKey client = sessionState.client;
        if (client != null) {
            context.emit(client, new ShardEvent.ConsumerClosed(client.sender(), 0, code, why));
            detach(sessionState);
        }
    }

    /** Notifies and detaches all connections, and discards their wills. */
    void disconnectAll(String why) {
        for (long id : List.copyOf(byClient.values())) {
            dropWill(sessionStates.get(id));
            disconnect(sessionStates.get(id), ErrorCode.NOT_FOUND, why);
        }
    }

    /**
     * Detaches the connection without notifying it. The expiry time and the will's delay start now, except as
     * {@link SessionState#connectionRestartsExpiry} says.
     */
    void detach(SessionState sessionState) {
        byClient.remove(sessionState.client);
        sessionState.client = null;
        noteConnectionChange(sessionState);
        due.set(sessionState.id, sessionState.dueMs());
    }

    /** Detaches the connections whose gateway was lost. Later ticks publish their wills and expire their state. */
    public void detachLost(Predicate<ClientKey> lost) {
        byClient.keySet().stream().filter(lost).toList().forEach(client -> detach(sessionStates.get(idOf(client))));
    }

    long grantedExpiryMs(SessionState sessionState, long requestedMs) {
        return context.limits().expiry().granted(sessionState.isConsumerGroup(), requestedMs);
    }

    /** Applies changed limits to the expiry of each session state. The time that it has been idle already counts. */
    public void applyExpiryLimits() {
        for (SessionState each : sessionStates.readOnly()) {
            long grantedMs = context.limits().expiry().regranted(each.isConsumerGroup(), each.expiryMs);
            if (grantedMs != each.expiryMs) {
                sessionStates.beforeChange(each.id);
                each.expiryMs = grantedMs;
                due.set(each.id, each.dueMs());
            }
        }
    }

    void forEachOrigin(LongConsumer visitor) {
        byClient.keySet().forEach(client -> visitor.accept(client.origin()));
    }

    /** Whether setting the entries would stay within the size limits. The tenant's heap limit is not checked. */
    boolean fits(SessionState sessionState, Map<String, String> entries) {
        return sessionState.limitViolation(entries, context.shard()) == null;
    }

    /**
     * Sets entries of the session state without checking a limit. An empty value removes its entry.
     *
     * <p>The entries have effects. They update an MQTT session's subscription. An entry that disowns a subscription
     * removes this owner, which may delete the subscription. For a consumer group, any entry but the fence of its claim
     * restarts the expiry time; see {@link #setAndReschedule}.
     */
    void set(SessionState sessionState, Map<String, String> entries) {
        heapBytes -= sessionState.heapBytes();
        sessionState.set(entries);
        if (sessionState.isConsumerGroup() && !StoredConsumerGroup.isOnlyFence(entries)) {
            sessionState.sinceMs = context.nowMs();
            sessionState.idleSinceMs = context.idleClock().nowMs();
        }
        if (hasSessionLists()) {
            owned.updateSessionSubscription(sessionState, entries);
        }
        new StoredMqttSession(entries).readDisowned(name -> disown(sessionState, name));
        heapBytes += sessionState.heapBytes();
    }

    /** Whether the format version gives each MQTT session a subscription with its own message list. */
    boolean hasSessionLists() {
        return context.shard().has(FormatFeature.SESSION_LINES);
    }

    /**
     * Whether a session state owns the subscription. Such a subscription is deleted when its last owner ends, unless
     * the queue's definition lists it.
     */
    public boolean owns(long queueId, long subscriptionId, String name) {
        return owned.hasOwner(new OwnedSubscriptions.Owned(queueId, subscriptionId, name));
    }

    private void disown(SessionState sessionState, String name) {
        sessionState.subscriptions.stream()
                .filter(each -> each.name().equals(name))
                .forEach(owned::removeOwner);
        sessionState.subscriptions.removeIf(each -> each.name().equals(name));
    }

    /** Makes the session state an owner of the subscription. */
    void addSubscription(SessionState sessionState, OwnedSubscriptions.Owned added) {
        heapBytes -= sessionState.heapBytes();
        sessionState.subscriptions.add(added);
        heapBytes += sessionState.heapBytes();
        owned.addOwner(added);
    }

    /** Removes the subscriptions that no longer exist from the session state. */
    void pruneSubscriptions(SessionState sessionState) {
        heapBytes -= sessionState.heapBytes();
        sessionState.subscriptions.stream().filter(each -> !owned.exists(each)).forEach(owned::removeOwner);
        sessionState.subscriptions.removeIf(each -> !owned.exists(each));
        heapBytes += sessionState.heapBytes();
    }

    /** Discards the will, if there is one, without publishing it, and releases its pin. */
    void dropWill(SessionState sessionState) {
        if (sessionState.will != null) {
            context.ledger().release(sessionState.will.run());
            willBytes -= sessionState.will.bytesBeforeBody().length;
            sessionState.will = null;
        }
    }

    /** Makes a last attempt to publish the will. If its queue cannot accept the will now, it counts as dropped. */
    private void publishWill(SessionState sessionState) {
        if (sessionState.will != null && !wills().publish(sessionState.will)) {
            wills().countDropped(sessionState.will);
        }
        dropWill(sessionState);
    }

    /**
     * Prepares the session state for a connection that resumes it. A will that is due gets its last attempt. One that
     * is not due stays, until {@link #attach} discards it.
     */
    void resume(SessionState sessionState) {
        if (sessionState.dueMs() <= context.idleClock().nowMs()) {
            publishWill(sessionState);
        }
        sessionState.resumed = true;
    }

    /**
     * Publishes the will and ends the session state, as far as each is due. A will that its queue cannot accept now is
     * retried later, even after the expiry; see {@link #replaceWithWillHolder}.
     */
    void processDue(SessionState sessionState) {
        if (sessionState.dueMs() > context.idleClock().nowMs()) {
            return;
        }
        StoredWill will = sessionState.will;
        if (will == null || wills().publish(will)) {
            dropWill(sessionState);
        } else if (sessionState.endMs() <= context.idleClock().nowMs()) {
            replaceWithWillHolder(sessionState, will);
            return;
        } else {
            sessionState.will =
                    will.withDelayMs(context.idleClock().nowMs() - sessionState.idleSinceMs + WILL_RETRY_MS);
        }
        if (sessionState.endMs() <= context.idleClock().nowMs()) {
            end(sessionState);
        } else {
            due.set(sessionState.id, sessionState.dueMs());
        }
    }

    /**
     * Ends an expired session state whose will does not fit into its queue yet. The will moves to a placeholder with
     * the same client id, which no API key can resume. The next claim of that client id therefore still finds the will.
     */
    private void replaceWithWillHolder(SessionState sessionState, StoredWill will) {
        sessionState.will = null;
        end(sessionState);
        SessionState willHolder = create(sessionState.clientId, "");
        willHolder.sinceMs = context.nowMs();
        willHolder.idleSinceMs = context.idleClock().nowMs();
        willHolder.expiryMs = WILL_RETRY_MS;
        willHolder.will = will.withDelayMs(WILL_RETRY_MS);
        due.set(willHolder.id, willHolder.dueMs());
    }

    /**
     * Removes the session state after a last attempt to publish its will, even one that is not due yet. It does not
     * notify the connection. The subscriptions that only it owns are deleted immediately with their messages, unless
     * their queue's definition lists them. Its exclusive queues become due for deletion.
     */
    void end(SessionState sessionState) {
        publishWill(sessionState);
        if (sessionState.expiryMs > 0
                && sessionState.endMs() <= context.idleClock().nowMs()) {
            sessionState.subscriptions.forEach(each -> owned.reportExpiry(each, sessionState.clientId));
        }
        sessionState.subscriptions.forEach(owned::removeOwner);
        temporaryQueues.ownerEnded(sessionState.id);
        sessionStates.remove(sessionState.id);
        clientIdsFor(sessionState.keyName).remove(sessionState.clientId);
        byClient.remove(sessionState.client);
        due.set(sessionState.id, Run.NEVER);
        heapBytes -= sessionState.heapBytes();
    }

    /** Returns the next time on the idle clock, not in machine time, at which a will or an expiry is due. */
    long nextDueMs() {
        return due.nextMs();
    }

    void tick(WorkBudget budget) {
        for (long id : due.dueBy(context.idleClock().nowMs(), WorkBudget.MAX_VISITS)) {
            SessionState sessionState = sessionStates.get(id);
            int entryCount = hasSessionLists() ? sessionState.entryCount() : 0;
            if (!budget.take(1 + sessionState.subscriptions.size() + entryCount) || !budget.visit()) {
                return;
            }
            processDue(sessionState);
        }
    }

    /** Ends as many session states of a deleted group as the budget allows, once all its queues are removed. */
    void closeSome(WorkBudget budget) {
        while (queues.isEmpty() && !sessionStates.isEmpty() && budget.visit()) {
            SessionState sessionState = Objects.requireNonNull(sessionStates.after(null));
            disconnect(sessionState, ErrorCode.NOT_FOUND, "the queue group was deleted");
            end(sessionState);
        }
    }

    /** Ends all session states without emitting events, after a move. The group's queues must be removed first. */
    void clearAfterMove() {
        List.copyOf(sessionStates.all()).forEach(this::end);
    }

    void forEachWill(Consumer<Run> visitor) {
        for (SessionState sessionState : sessionStates.all()) {
            if (sessionState.will != null) {
                visitor.accept(sessionState.will.run());
            }
        }
    }

    void rewriteWills(Predicate<Run> wanted, RunDeque.Rewriter rewriter) {
        for (SessionState sessionState : sessionStates.all()) {
            StoredWill will = sessionState.will;
            if (will != null && wanted.test(will.run())) {
                rewriter.rewrite(will.run(), run -> sessionState.will = will.withRun(run));
            }
        }
    }

    void verify() {
        for (SessionState sessionState : sessionStates.all()) {
            Check.same(sessionState.dueMs(), due.dueMs(sessionState.id), "due time of a session state");
            Check.that(
                    sessionState.client == null || idOf(sessionState.client) == sessionState.id,
                    "a connection has two session states");
            Check.that(
                    sessionState.clientId.isEmpty()
                            || find(sessionState.clientId, sessionState.keyName) == sessionState,
                    "a client id has two session states");
        }
        Check.same(
                sessionStates.all().stream().filter(each -> each.client != null).count(),
                byClient.size(),
                "attached session states");
        Check.same(
                sessionStates.all().stream().mapToLong(SessionState::heapBytes).sum(),
                heapBytes,
                "heap of session states");
        Check.same(
                sessionStates.all().stream()
                        .mapToLong(each -> each.will == null ? 0 : each.will.bytesBeforeBody().length)
                        .sum(),
                willBytes,
                "memory of wills");
        temporaryQueues.verify(id -> find(id) != null);
    }

    void write(StateWriter out) {
        out.varint(lastId);
        sessionStates.write(out, SessionState::write);
    }

    void read(StateReader in) {
        lastId = in.varint();
        for (int left = in.count(); left > 0; left--) {
            SessionState sessionState = SessionState.read(in);
            add(sessionState);
            index(sessionState);
            sessionState.subscriptions.forEach(owned::addOwner);
        }
    }
}
