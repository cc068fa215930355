package io.sluice.gatewaykafka.groups.epochs;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gatewaykafka.groups.members.GroupPhase;
import io.sluice.gatewaykafka.groups.members.MemberIdentity;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.presence.StoredConsumerGroup;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Clients, topics, a store and changing coordinators of one group. Heartbeats and answers are lost, heartbeats arrive
 * again much later, and writes are slow, refused or torn. The judge sees only what the clients use.
 */
final class EpochWorld implements EpochHost, TopicCatalog {
    private static final int SESSION_MS = 6_000;
    private static final int TICK_MS = 100;
    private static final List<String> NAMES = List.of("a1", "a2", "b1");

    /** Faults that the judge must find. */
    enum Plant {
        NONE,
        ANSWERS_BEFORE_STORING,
        FORGETS_UNSTORED_MEMBERS,
        REPORTS_BEFORE_RELEASING
    }

    private final Random random;
    private final Plant plant;
    private final TreeMap<String, String> entries = new TreeMap<>();
    private final StoredConsumerGroup stored = new StoredConsumerGroup(entries);
    private final ArrayDeque<Runnable> writes = new ArrayDeque<>();
    private final Map<String, Listed> topics = new TreeMap<>();
    private final List<Reader> readers = new ArrayList<>();
    private final List<MemberBeat> sent = new ArrayList<>();
    private EpochMembership group;
    private boolean faulty = true;
    private long revision;
    private long nowMs;
    private int lastId;

    private final class Reader {
        final @Nullable String instanceId;
        String id = "m" + ++lastId;
        int epoch;
        List<String> names = NAMES;
        String pattern = "";
        Set<AssignedPartition> told = Set.of();
        Set<AssignedPartition> used = Set.of();
        boolean sendsAll = true;
        int requestCount;
        long confirmedMs;

        Reader(@Nullable String instanceId) {
            this.instanceId = instanceId;
        }

        MemberBeat beat(int itsEpoch) {
            ServerAssignor assignor = instanceId == null || lastId % 3 > 0 ? null : ServerAssignor.RANGE;
            return new MemberBeat(
                    new MemberIdentity(id, instanceId),
                    itsEpoch,
                    new MemberDetails("c", "/h", null, 600_000, assignor),
                    sendsAll ? names : null,
                    sendsAll ? pattern : null,
                    plant == Plant.REPORTS_BEFORE_RELEASING ? told : used);
        }

        /** Gives up on the request before. */
        void send() {
            MemberBeat beat = beat(epoch);
            int number = ++requestCount;
            long sentMs = nowMs;
            sendsAll = true;
            sent.add(beat);
            if (!happens(10)) {
                group.heartbeat(beat, EpochWorld.this).onSuccess(outcome -> {
                    if (number == requestCount && !happens(5)) {
                        take(outcome, sentMs);
                    }
                });
            }
        }

        /** Uses new partitions at once, and takes its time to release others. */
        void take(BeatOutcome outcome, long sentMs) {
            Set<AssignedPartition> assignment = outcome.assignment();
            if (assignment == null) {

                loseAll();
            } else if (nowMs - sentMs < SESSION_MS) {
                epoch = outcome.epoch();
                told = assignment;
                used = Stream.concat(used.stream(), told.stream()).collect(Collectors.toSet());
                sendsAll = false;
                confirmedMs = sentMs;
            }
        }

        void loseAll() {
            epoch = MemberBeat.JOINS;
            told = Set.of();
            used = Set.of();
            forgetRequest();
        }

        void forgetRequest() {
            sendsAll = true;
            requestCount++;
        }

        void restart(boolean inOrder) {
            loseAll();
            if (inOrder) {
                group.heartbeat(beat(instanceId == null ? MemberBeat.LEAVES : MemberBeat.PAUSES), EpochWorld.this);
            }
            id = "m" + ++lastId;
        }

        boolean wants(String topic) {
            return names.contains(topic) || topic.matches(pattern);
        }
    }

    EpochWorld(long seed, Plant plant) {
        this.random = new Random(seed);
        this.plant = plant;
        this.group = EpochMembership.after(this, 0);
        NAMES.forEach(name -> topics.put(name, new Listed(++revision, name, 4)));
        IntStream.range(0, 5).forEach(i -> readers.add(new Reader(i < 2 ? "i" + i : null)));
    }

    void run() {
        IntStream.range(0, 3_000).forEach(i -> step());
        faulty = false;
        readers.forEach(Reader::forgetRequest);
        IntStream.range(0, 1_000).forEach(i -> step());
        assertThat(group.phase()).isEqualTo(GroupPhase.STABLE);
        int wantedCount = 0;
        for (Listed topic : topics.values()) {
            List<Reader> subscribers =
                    readers.stream().filter(each -> each.wants(topic.name())).toList();
            for (int index = 0; index < topic.partitionCount() && !subscribers.isEmpty(); index++) {
                AssignedPartition partition = new AssignedPartition(topic.id(), index);
                assertThat(subscribers).as("readers of %s", partition).anyMatch(each -> each.used.contains(partition));
                wantedCount++;
            }
        }
        assertThat(readers.stream().flatMap(each -> each.used.stream())).hasSize(wantedCount);
    }

    private void step() {
        Reader reader = readers.get(random.nextInt(readers.size()));
        switch (random.nextInt(4)) {
            case 0 -> reader.used = reader.told;
            case 1 -> tick();
            default -> reader.send();
        }
        disturb(reader);
        while (!writes.isEmpty() && !happens(3)) {
            writes.remove().run();
        }
        Set<AssignedPartition> used = new HashSet<>();
        if (!readers.stream().flatMap(each -> each.used.stream()).allMatch(used::add)) {
            throw new AssertionError("a partition has two owners at " + nowMs + " ms");
        }
    }

    private void tick() {
        nowMs += TICK_MS;
        readers.stream()
                .filter(each -> each.epoch > 0 && nowMs - each.confirmedMs >= SESSION_MS)
                .forEach(Reader::loseAll);
        group.pass(TICK_MS, id -> false);
    }

    private void disturb(Reader reader) {
        if (happens(8) && !sent.isEmpty()) {
            group.heartbeat(sent.get(Math.max(0, sent.size() - 1 - random.nextInt(60))), this);
        } else if (happens(100)) {
            reader.restart(!happens(4));
        } else if (happens(60)) {
            reader.names = NAMES.stream().filter(any -> random.nextBoolean()).toList();
            reader.pattern = happens(3) ? "a." : "";
            reader.forgetRequest();
        } else if (happens(150)) {
            revision++;
            topics.compute(
                    NAMES.get(random.nextInt(NAMES.size())),
                    (name, old) -> old == null
                            ? new Listed(revision, name, 3)
                            : happens(3) ? null : new Listed(old.id(), name, old.partitionCount() + 2));
        } else if (happens(150)) {
            changeCoordinator();
        }
    }

    private void changeCoordinator() {
        writes.clear();
        EpochMembership loaded = EpochMembership.load(this, stored);
        boolean forgets = plant == Plant.FORGETS_UNSTORED_MEMBERS && entries.size() == 1;
        group = loaded == null || forgets
                ? EpochMembership.after(this, group.head().generation())
                : loaded;
    }

    private boolean happens(int onceIn) {
        return faulty && random.nextInt(onceIn) == 0;
    }

    @Override
    public Future<Void> replace(ConsumerGroupEntries.Head head, Map<String, String> members) {
        return write(stored.rebalance("g", head, members, Stream.of()));
    }

    /** Entry by entry. Without room, those that grow are refused. */
    @Override
    public Future<Void> write(Map<String, String> changes) {
        boolean full =
                changes.size() > 1 && changes.keySet().stream().anyMatch(name -> grows(name, changes)) && happens(80);
        changes.forEach((name, value) -> {
            if (!full || !grows(name, changes)) {
                writes.add(() -> entries.compute(name, (same, old) -> value.isEmpty() ? null : value));
            }
        });
        Promise<Void> done = Promise.promise();
        writes.add(() -> done.handle(full ? Future.failedFuture("no room") : Future.succeededFuture()));
        return plant == Plant.ANSWERS_BEFORE_STORING ? Future.succeededFuture() : done.future();
    }

    private boolean grows(String name, Map<String, String> changes) {
        return changes.getOrDefault(name, "").length()
                > entries.getOrDefault(name, "").length();
    }

    @Override
    public void resign() {
        throw new AssertionError("a head always has room");
    }

    @Override
    public boolean reserve(long bytes) {
        return true;
    }

    @Override
    public void report(String what) {}

    @Override
    public long topicId(String name) {
        return -1;
    }

    @Override
    public boolean allows(FormatFeature feature) {
        return true;
    }

    @Override
    public int sessionTimeoutMs() {
        return SESSION_MS;
    }

    @Override
    public int heartbeatIntervalMs() {
        return TICK_MS;
    }

    @Override
    public String access() {
        return "";
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public @Nullable Listed find(String name) {
        return topics.get(name);
    }

    @Override
    public Iterator<Listed> all() {
        return List.copyOf(topics.values()).iterator();
    }
}
