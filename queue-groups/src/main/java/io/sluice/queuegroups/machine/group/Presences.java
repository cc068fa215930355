package io.sluice.queuegroups.machine.group;

import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.SubscriptionSpec;
import io.sluice.queuegroups.api.LocalsPage;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.command.SubscribeCommand;
import io.sluice.queuegroups.api.presence.StoredConsumerGroup;
import io.sluice.queuegroups.api.presence.StoredMqttSession;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.context.GroupContext;
import io.sluice.queuegroups.machine.queue.NamedSubscriptions;
import io.sluice.queuegroups.machine.queue.Queue;
import io.sluice.queuegroups.machine.queue.Queues;
import io.sluice.queuegroups.machine.state.Check;
import io.sluice.queuegroups.machine.state.DueTimes;
import io.sluice.queuegroups.machine.state.StateMap;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.state.WorkBudget;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunDeque;
import io.sluice.queuegroups.machine.subscription.Subscription;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The presences of one group, and what happens when they lose their connections and end.
 *
 * <p><em>Invariants:</em> a client id and a connection have one presence at most. A will is pinned once: by its
 * presence, by an outbox or by its queue.
 */
public final class Presences {
    static final int MAX_SUBSCRIPTIONS = 1024;

    private static final int PRUNE_EVERY = 16;
    private static final int WILL_RETRY_MS = 1_000;

    private final GroupContext context;
    private final Queues queues;
    private final LocalQueues locals;
    final OwnedSubscriptions owned;
    private final StateMap<Presence> presences = new StateMap<>();
    private final TreeMap<String, Long> byClientId = new TreeMap<>();
    private final TreeMap<String, Long> consumerGroups = new TreeMap<>();
    private final Map<ClientKey, Long> byClient = new LinkedHashMap<>();
    private final DueTimes due = new DueTimes();
    private long lastId;
    private long heapBytes;
    private long willBytes;

    Presences(GroupContext context, Queues queues, Consumers consumers, LocalQueues locals) {
        this.context = context;
        this.queues = queues;
        this.locals = locals;
        this.owned = new OwnedSubscriptions(queues, consumers);
    }

    public int size() {
        return presences.size();
    }

    long heapBytes() {
        return heapBytes + willBytes;
    }

    Wills wills() {
        return new Wills(context, queues);
    }

    /** The id of the presence that was claimed under this number; 0 if the connection has none. */
    public long idOf(ClientKey client) {
        return byClient.getOrDefault(client, 0L);
    }

    @Nullable
    Presence find(long id) {
        return presences.find(id);
    }

    @Nullable
    Presence find(ClientKey client) {
        return find(idOf(client));
    }

    @Nullable
    Presence find(String clientId) {
        return find(byClientId.getOrDefault(clientId, consumerGroups.getOrDefault(clientId, 0L)));
    }

    /** The one that a claim with this key meets. */
    @Nullable
    Presence find(String clientId, String keyName) {
        return find(namesOf(keyName).getOrDefault(clientId, 0L));
    }

    /** Consumer groups have names of their own, so that clients may take any id. */
    private Map<String, Long> namesOf(String keyName) {
        return StoredConsumerGroup.isCoordinator(keyName) ? consumerGroups : byClientId;
    }

    /** The consumer group with the next greater client id. */
    @Nullable
    Presence after(String clientId) {
        String next = consumerGroups.higherKey(clientId);
        return next == null ? null : findConsumerGroup(next);
    }

    @Nullable
    Presence findConsumerGroup(String clientId) {
        return find(consumerGroups.getOrDefault(clientId, 0L));
    }

    /** Only while no node runs. @param change gets each group's id and entries, and returns the entries to set */
    public void changeConsumerGroups(BiFunction<String, StoredConsumerGroup, Map<String, String>> change) {
        for (long id : consumerGroups.values()) {
            Presence presence = presences.get(id);
            StoredConsumerGroup stored = presence.asConsumerGroup();
            setUnclaimed(
                    presence, change.apply(ConsumerGroupEntries.groupId(presence.clientId, stored.entries()), stored));
        }
    }

    /** As {@link #set}, for a presence that may have no connection, so that the change moves its expiry. */
    void setUnclaimed(Presence presence, Map<String, String> entries) {
        set(presence, entries);
        due.set(presence.id, presence.dueMs());
    }

    /** A connection must be attached next. */
    Presence make(String clientId, String keyName) {
        Presence presence = new Presence(++lastId, clientId, keyName);
        add(presence);
        return presence;
    }

    private void add(Presence presence) {
        presences.put(presence.id, presence);
        if (!presence.clientId.isEmpty()) {
            namesOf(presence.keyName).put(presence.clientId, presence.id);
        }
        heapBytes += presence.heapBytes();
    }

    void attach(Presence presence, ClientKey client, @Nullable StoredWill will) {
        presence.subscriptions.forEach(each -> owned.closeConsumers(each, "another connection resumed the presence"));
        dropWill(presence);
        presence.client = client;
        noteConnectionChange(presence);
        presence.serial = 0;
        presence.will = will;
        if (presence.isConsumerGroup()) {
            set(presence, presence.asConsumerGroup().nextClaim(presence.id));
        }
        index(presence);
    }

    private void noteConnectionChange(Presence presence) {
        presence.sinceMs = context.nowMs();
        if (presence.isUsedByConnection()) {
            presence.idleSinceMs = context.idle().nowMs();
        }
    }

    private void index(Presence presence) {
        if (presence.client != null) {
            byClient.put(presence.client, presence.id);
        }
        if (presence.will != null) {
            context.ledger().hold(presence.will.run());
            willBytes += presence.will.head().length;
        }
        due.set(presence.id, presence.dueMs());
    }

    /** Tells its connection, if it has one, and detaches that. */
    void dismiss(Presence presence, ErrorCode code, String why) {
        ClientKey client = presence.client;
        if (client != null) {
            context.emit(client, new ShardEvent.ConsumerClosed(client.sender(), 0, code, why));
            detach(presence);
        }
    }

    /** Dismisses each connection, without its will. */
    void dismissAll(String why) {
        for (long id : List.copyOf(byClient.values())) {
            dropWill(presences.get(id));
            dismiss(presences.get(id), ErrorCode.NOT_FOUND, why);
        }
    }

    /** The messages that would end with a presence. */
    long messagesOf(long id) {
        Presence presence = find(id);
        return presence == null
                ? 0
                : locals.messagesOf(id)
                        + presence.subscriptions.stream()
                                .mapToLong(owned::messagesOf)
                                .sum();
    }

    /** The ids of its exclusive queues. */
    List<Long> queuesOf(long id) {
        return find(id) == null ? List.of() : locals.queuesOf(id);
    }

    void detach(Presence presence) {
        byClient.remove(presence.client);
        presence.client = null;
        noteConnectionChange(presence);
        due.set(presence.id, presence.dueMs());
    }

    /** The gateway of these connections is gone. Ticks do what follows from that. */
    public void lose(Predicate<ClientKey> lost) {
        byClient.keySet().stream().filter(lost).toList().forEach(client -> detach(presences.get(idOf(client))));
    }

    void forEachOrigin(LongConsumer visitor) {
        byClient.keySet().forEach(client -> visitor.accept(client.origin()));
    }

    boolean fits(Presence presence, Map<String, String> entries) {
        return presence.excess(entries, context.shard()) == null;
    }

    void set(Presence presence, Map<String, String> entries) {
        heapBytes -= presence.heapBytes();
        presence.set(entries);
        if (presence.isConsumerGroup() && !StoredConsumerGroup.isOnlyFence(entries)) {
            presence.sinceMs = context.nowMs();
            presence.idleSinceMs = context.idle().nowMs();
        }
        if (hasSessionLines()) {
            owned.steerSession(presence, entries);
        }
        new StoredMqttSession(entries).readDisowned(name -> disown(presence, name));
        heapBytes += presence.heapBytes();
    }

    private boolean hasSessionLines() {
        return context.shard().has(FormatFeature.SESSION_LINES);
    }

    /** Whether a presence owns that subscription, which then ends with it. */
    public boolean owns(long queueId, long subscriptionId, String name) {
        return owned.hasOwner(new OwnedSubscriptions.Owned(queueId, subscriptionId, name));
    }

    private void disown(Presence presence, String name) {
        presence.subscriptions.stream().filter(each -> each.name().equals(name)).forEach(owned::removeOwner);
        presence.subscriptions.removeIf(each -> each.name().equals(name));
    }

    /** Why a connection may not consume the queue, or null. @param client under which it claimed its presence */
    @Nullable
    String lock(Queue queue, ClientKey client) {
        long ownerId = locals.ownerOf(queue.definition().queueId());
        return ownerId == 0 || ownerId == idOf(client)
                ? null
                : "queue " + queue.definition().name() + " is exclusive to another connection";
    }

    /** Whether the queue is exclusive to a connection of a silent origin, or to one that the next tick ends. */
    public boolean mayUnlockSoon(String queueName, LongPredicate silent) {
        Queue queue = queues.named(queueName);
        Presence owner =
                queue == null ? null : find(locals.ownerOf(queue.definition().queueId()));
        return owner != null && (owner.client == null ? owner.expiryMs == 0 : silent.test(owner.client.origin()));
    }

    /** As {@link Queue#join}, for a connection of that origin, which may have a presence. */
    @Nullable
    Subscription join(Queue queue, long origin, SubscribeCommand subscribe, BiConsumer<ErrorCode, String> refuse) {
        ClientKey client = new ClientKey(origin, subscribe.subscription().presence());
        SubscriptionSpec spec =
                queue.definition().resolve(subscribe.subscription().withPresence(0));
        long queueId = subscribe.queueId();
        NamedSubscriptions topic = queue.named();
        String lock = lock(queue, client);
        if (lock != null) {
            refuse.accept(ErrorCode.CONFLICT, lock);
            return null;
        }
        if (client.sender() == 0 || topic == null || !spec.durable() || LocalQueueIds.isLocal(queueId)) {
            return queue.join(spec, subscribe.keyName(), refuse);
        }
        Presence presence = find(client);
        if (presence == null) {
            refuse.accept(ErrorCode.FORBIDDEN, PresenceCommands.GONE);
            return null;
        }
        OwnedSubscriptions.Owned known = new OwnedSubscriptions.Owned(queueId, topic.idOf(spec.name()), spec.name());
        boolean acquires = known.id() < 0 || owned.hasOwner(known) && !presence.subscriptions.contains(known);
        if (acquires && !context.shard().hasOverdraft()) {
            refuse.accept(ErrorCode.QUOTA_EXCEEDED, PresenceCommands.NO_MEMORY);
            return null;
        }
        if (acquires && !makeRoom(presence)) {
            refuse.accept(
                    ErrorCode.QUOTA_EXCEEDED,
                    "a presence owns at most " + MAX_SUBSCRIPTIONS + " subscriptions: delete one");
            return null;
        }
        if (hasSessionLines() && !owned.openSession(presence, known, spec, refuse)) {
            return null;
        }
        Subscription joined = queue.join(spec, subscribe.keyName(), refuse);
        if (joined != null && acquires) {
            OwnedSubscriptions.Owned added = new OwnedSubscriptions.Owned(queueId, joined.id(), spec.name());
            heapBytes -= presence.heapBytes();
            presence.subscriptions.add(added);
            heapBytes += presence.heapBytes();
            owned.addOwner(added);
        }
        return joined;
    }

    /** Now and then it forgets subscriptions that were deleted. Returns whether another one fits. */
    private boolean makeRoom(Presence presence) {
        if (presence.subscriptions.size() % PRUNE_EVERY == 0) {
            heapBytes -= presence.heapBytes();
            presence.subscriptions.stream().filter(each -> !owned.exists(each)).forEach(owned::removeOwner);
            presence.subscriptions.removeIf(each -> !owned.exists(each));
            heapBytes += presence.heapBytes();
        }
        return presence.subscriptions.size() < MAX_SUBSCRIPTIONS;
    }

    void dropWill(Presence presence) {
        if (presence.will != null) {
            context.ledger().release(presence.will.run());
            willBytes -= presence.will.head().length;
            presence.will = null;
        }
    }

    /** Its last chance. */
    private void publishWill(Presence presence) {
        if (presence.will != null && !wills().publish(presence.will)) {
            wills().giveUp(presence.will);
        }
        dropWill(presence);
    }

    /** Another connection is about to continue it. A will that is due comes now or never. */
    void resume(Presence presence) {
        if (presence.dueMs() <= context.idle().nowMs()) {
            publishWill(presence);
        }
        presence.resumed = true;
    }

    /** Ends it, or publishes its will, if the time has come. */
    void doWhatIsDue(Presence presence) {
        if (presence.dueMs() > context.idle().nowMs()) {
            return;
        }
        StoredWill will = presence.will;
        if (will == null || wills().publish(will)) {
            dropWill(presence);
        } else if (presence.endMs() <= context.idle().nowMs()) {
            keepOnlyWill(presence, will);
            return;
        } else {
            presence.will = will.delayedBy(context.idle().nowMs() - presence.idleSinceMs + WILL_RETRY_MS);
        }
        if (presence.endMs() <= context.idle().nowMs()) {
            end(presence);
        } else {
            due.set(presence.id, presence.dueMs());
        }
    }

    /** The will waits for room in a presence that no key can resume. So the next claim of the client id finds it. */
    private void keepOnlyWill(Presence presence, StoredWill will) {
        presence.will = null;
        end(presence);
        Presence keeper = make(presence.clientId, "");
        keeper.sinceMs = context.nowMs();
        keeper.idleSinceMs = context.idle().nowMs();
        keeper.expiryMs = WILL_RETRY_MS;
        keeper.will = will.delayedBy(WILL_RETRY_MS);
        due.set(keeper.id, keeper.dueMs());
    }

    /** Its queues become due, and its subscriptions go at once. */
    void end(Presence presence) {
        publishWill(presence);
        if (presence.expiryMs > 0 && presence.endMs() <= context.idle().nowMs()) {
            presence.subscriptions.forEach(owned::reportExpiry);
        }
        presence.subscriptions.forEach(owned::removeOwner);
        locals.ownerEnded(presence.id);
        presences.remove(presence.id);
        namesOf(presence.keyName).remove(presence.clientId);
        byClient.remove(presence.client);
        due.set(presence.id, Run.NEVER);
        heapBytes -= presence.heapBytes();
    }

    long nextDueMs() {
        return due.nextMs();
    }

    void tick(WorkBudget budget) {
        for (long id : due.dueBy(context.idle().nowMs(), WorkBudget.MOST_VISITS)) {
            Presence presence = presences.get(id);
            int filterCount = hasSessionLines() ? presence.entryCount() : 0;
            if (!budget.take(1 + presence.subscriptions.size() + filterCount) || !budget.visit()) {
                return;
            }
            doWhatIsDue(presence);
        }
    }

    /** Ends the next ones of a deleted group, once its queues are gone. */
    void closeSome(WorkBudget budget) {
        while (queues.isEmpty() && !presences.isEmpty() && budget.visit()) {
            Presence presence = Objects.requireNonNull(presences.after(null));
            dismiss(presence, ErrorCode.NOT_FOUND, "the queue group was deleted");
            end(presence);
        }
    }

    /** Ends all without events. The group's queues must be gone. */
    void leave() {
        List.copyOf(presences.all()).forEach(this::end);
    }

    void forEachWill(Consumer<Run> visitor) {
        for (Presence presence : presences.all()) {
            if (presence.will != null) {
                visitor.accept(presence.will.run());
            }
        }
    }

    void rewriteWills(Predicate<Run> wanted, RunDeque.Rewriter rewriter) {
        for (Presence presence : presences.all()) {
            StoredWill will = presence.will;
            if (will != null && wanted.test(will.run())) {
                rewriter.rewrite(will.run(), run -> presence.will = will.storedAs(run));
            }
        }
    }

    LocalsPage page(LocalsPage.Query query) {
        List<LocalsPage.PresenceRow> rows = new ArrayList<>();
        boolean all = query.name().isEmpty();
        Presence next = all ? presences.after(query.afterId()) : find(query.name());
        while (next != null && rows.size() < query.most()) {
            rows.add(new LocalsPage.PresenceRow(
                    next.id,
                    next.clientId,
                    next.keyName,
                    next.client != null,
                    next.sinceMs,
                    context.idle().machineMs(next.endMs()),
                    (int) next.subscriptions.stream().filter(owned::exists).count(),
                    locals.countOf(next.id),
                    next.will != null));
            next = all ? presences.after(next.id) : null;
        }
        return new LocalsPage(size(), rows, List.of());
    }

    void verify() {
        for (Presence presence : presences.all()) {
            Check.same(presence.dueMs(), due.of(presence.id), "due time of a presence");
            Check.that(
                    presence.client == null || idOf(presence.client) == presence.id, "a connection has two presences");
            Check.that(
                    presence.clientId.isEmpty() || find(presence.clientId, presence.keyName) == presence,
                    "a client id has two presences");
        }
        Check.same(
                presences.all().stream().filter(each -> each.client != null).count(),
                byClient.size(),
                "connected presences");
        Check.same(presences.all().stream().mapToLong(Presence::heapBytes).sum(), heapBytes, "memory of presences");
        Check.same(
                presences.all().stream()
                        .mapToLong(each -> each.will == null ? 0 : each.will.head().length)
                        .sum(),
                willBytes,
                "memory of wills");
        locals.verify(id -> find(id) != null);
    }

    void write(StateWriter out) {
        out.varint(lastId);
        presences.write(out, Presence::write);
    }

    void read(StateReader in) {
        lastId = in.varint();
        for (int left = in.count(); left > 0; left--) {
            Presence presence = Presence.read(in);
            add(presence);
            index(presence);
            presence.subscriptions.forEach(owned::addOwner);
        }
    }
}
