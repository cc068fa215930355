package io.sluice.simulation;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Message;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionSpec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A queue with partitions has a direct and a forwarded publisher, and push and pull consumers of its plain name. A work
 * queue and a stream begin with one partition, and grow twice. The direct publisher follows some confirms of the other
 * one with the same key. {@link KeyedDestination} judges.
 */
final class PartitionWorkload implements Workload {
    /** A connection to a simulated node has at most four producers. */
    private static final int MAX_PARTITIONS = 3;

    private static final int MAX_OPEN = 12;

    /** Begins the keys that have one forwarded message, and a direct one after its confirm. */
    private static final String FOLLOWED = "forwarded-once-";

    private final Cluster cluster;
    private final World world;
    private final SimPartitions partitions;
    private final boolean grows;
    private final Map<String, KeyedDestination> destinations = new LinkedHashMap<>();
    private final List<BooleanSupplier> subscribed = new ArrayList<>();
    private final Map<String, Integer> confirmCounts = new TreeMap<>();
    private Function<Message, SimProducer> direct = message -> {
        throw new IllegalStateException("the workload has not begun");
    };
    private int lastNumber;

    PartitionWorkload(Cluster cluster, GroupForm form) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.grows = form == GroupForm.WORK || form == GroupForm.STREAM;
        this.partitions = new SimPartitions(cluster.control, form, grows ? 1 : MAX_PARTITIONS);
    }

    @Override
    public void begin() {
        SubscriptionSpec shared = partitions.form == GroupForm.WORK ? SubscriptionSpec.NONE : durable("shared");
        push(shared);
        if (partitions.form != GroupForm.STATE) {
            push(shared);
            pull(shared);
        }
        if (partitions.form != GroupForm.WORK) {
            pull(durable("pulled"));
            pull(durable("absent")).once();
        }
        if (retains()) {
            destination(SubscriptionSpec.NONE);
        }
        SimProducer forwarded = new SimProducer(client(), "forwarded");
        publishLater("forwarded", message -> forwarded);
        direct = new SimDirectPublisher(client())::producerFor;
        publishLater("direct", direct);
        confirmCounts.put("following", 0);
        growLater();
    }

    private boolean retains() {
        return partitions.form == GroupForm.STREAM || partitions.form == GroupForm.STATE;
    }

    private static SubscriptionSpec durable(String name) {
        return new SubscriptionSpec(name, "#", true);
    }

    private SimClient client() {
        return cluster.client(partitions.home());
    }

    private KeyedDestination destination(SubscriptionSpec spec) {
        return destinations.computeIfAbsent(spec.name(), name -> new KeyedDestination(world, partitions, name));
    }

    private void push(SubscriptionSpec spec) {
        double nackChance = partitions.form == GroupForm.STATE ? 0 : 0.04;
        subscribed.add(new SimWorker(client(), partitions.queue, spec, destination(spec), nackChance)::hasSubscribed);
    }

    private SimPuller pull(SubscriptionSpec spec) {
        SimPuller puller = new SimPuller(client(), partitions.queue, spec, destination(spec));
        subscribed.add(puller::hasSubscribed);
        return puller;
    }

    private void growLater() {
        if (grows && partitions.count() < MAX_PARTITIONS) {
            world.after(world.drawNs(2_000_000, 15_000_000), () -> {
                if (!cluster.isStopped()) {
                    world.note(partitions.queue + " grows from " + partitions.count() + " partitions");
                    partitions.grow(partitions.count() + 1, this::growLater);
                }
            });
        }
    }

    /** In bursts, so that several messages of a key are under way. */
    private void publishLater(String way, Function<Message, SimProducer> choice) {
        confirmCounts.putIfAbsent(way, 0);
        world.after(world.drawNs(2_000, 1_200_000), () -> {
            if (!cluster.isStopped()) {
                if (subscribed.stream().allMatch(BooleanSupplier::getAsBoolean)) {
                    for (int left = 1 + world.random.nextInt(5); left > 0; left--) {
                        // Keys go out of use, so that later values of a state queue do not hide a loss.
                        String key = way + (lastNumber / 16 + world.random.nextInt(3));
                        boolean followed = way.equals("forwarded") && world.random.nextInt(3) == 0;
                        publish(way, choice, followed ? FOLLOWED + lastNumber : key);
                    }
                }
                publishLater(way, choice);
            }
        });
    }

    private void publish(String way, Function<Message, SimProducer> choice, String key) {
        int number = ++lastNumber;
        Message message = Message.of("" + number).withKey(key);
        SimProducer producer = choice.apply(message);
        if (producer.openCount() < MAX_OPEN) {
            destinations.values().forEach(each -> each.published(number));
            producer.publishIfRoom(
                    SimProducer.to(partitions.queue, message),
                    () -> {
                        confirmCounts.merge(way, 1, Integer::sum);
                        destinations.values().forEach(each -> each.confirmed(key, number));
                        if (way.equals("forwarded") && key.startsWith(FOLLOWED) && !cluster.isStopped()) {
                            publish("following", direct, key);
                        }
                    },
                    () -> destinations.values().forEach(each -> each.refused(number)));
        }
    }

    @Override
    public void finish() {
        if (partitions.form != GroupForm.WORK) {
            push(durable("absent"));
        }
        if (retains()) {
            push(
                    partitions.form == GroupForm.STREAM
                            ? SubscriptionSpec.NONE.withStart(StartPosition.EARLIEST)
                            : SubscriptionSpec.NONE);
        }
    }

    @Override
    public Stream<String> missing() {
        return Stream.concat(
                destinations.values().stream().flatMap(KeyedDestination::missing),
                retains() ? Stream.empty() : partitions.left());
    }

    @Override
    public Map<String, Integer> counts() {
        Map<String, Integer> counts = new TreeMap<>();
        confirmCounts.forEach((way, count) -> counts.put(way + " confirms of " + partitions.queue, count));
        destinations.forEach((name, each) -> counts.put(
                "messages from siblings for " + partitions.queue + " '" + name + "'",
                IntStream.range(1, partitions.count()).map(each::countIn).sum()));
        return counts;
    }
}
