package io.sluice.benchmark.chaos;

import io.sluice.benchmark.chaos.Feeder.Where;
import io.sluice.benchmark.chaos.Violation.Kind;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Two tenants with a plain queue, one by key and a topic each; for every queue a producer through each node and one
 * that speaks JSON, and two consumers of it, or of each subscription, that come and go. Consumers of plain queues
 * publish results with some of their acks. By choice a backlog that waits until the end, and many small tenants.
 * It also runs the traffic of state queues, of transactions, of partitions and of the other protocols.
 */
final class Workload implements AutoCloseable {
    static final List<String> TENANTS = List.of("red", "blue");
    private static final List<String> GROUPS = List.of(Admin.PLAIN, Admin.KEYED, Admin.TOPIC);
    private static final int TAKERS_PER_QUEUE = 2;
    private static final long DRAIN_MS = 120_000;

    private final Stage stage;
    private final Admin admin;
    private final Vertx producing = Stage.vertx();
    private final ScheduledExecutorService later = Executors.newScheduledThreadPool(1);
    private final List<String> tenants = new ArrayList<>();
    private final List<ChaosProducer> producers = new ArrayList<>();
    private final List<Where> backlogs = new ArrayList<>();
    private final List<Thread> feeding = new ArrayList<>();
    private final List<Taker> takers = new CopyOnWriteArrayList<>();
    private final List<StateTraffic> states = new ArrayList<>();
    private final List<PipelineTraffic> pipelines = new ArrayList<>();
    private final List<ProtocolTraffic> protocols = new ArrayList<>();
    private final List<PartitionTraffic> partitioned = new ArrayList<>();
    private final List<KafkaTraffic> kafka = new ArrayList<>();
    private final Thread unrest = new Thread(this::unsettle, "chaos-unrest");
    private final SplittableRandom random;
    private volatile boolean calm;
    private volatile boolean closing;

    Workload(Stage stage, Admin admin, SplittableRandom random) {
        this.stage = stage;
        this.admin = admin;
        this.random = random;
    }

    /** Starts all clients. */
    void begin(int perSecond, ChaosOptions.Load load) throws IOException, InterruptedException {
        int nodes = stage.cluster().size();
        double each = (double) perSecond / (TENANTS.size() * GROUPS.size() * (nodes + 1));
        protocols.addAll(ProtocolTraffic.startAll(stage, admin));
        String partitionsKey = PartitionTraffic.onboard(admin);
        kafka.add(new KafkaTraffic(stage, admin, partitionsKey));
        for (String tenant : TENANTS) {
            String key = admin.onboard(tenant);
            tenants.add(tenant);
            for (String group : GROUPS) {
                for (int node = 0; node < nodes; node++) {
                    Where where = new Where(producers.size(), tenant, key, group, node);
                    producers.add(new Feeder(stage, producing, where, Turnout.Role.JAVA_PRODUCER, each));
                }
                Where json = new Where(producers.size(), tenant, key, group, random.nextInt(nodes));
                producers.add(new JsonFeeder(stage, producing, json, each));
                for (String subscription : json.isTopic() ? Admin.SUBSCRIPTIONS : List.of("")) {
                    consume(json.with(subscription));
                }
            }
            take(new Where(producers.size(), tenant, key, Admin.PLAIN, Admin.DONE, "", 0));
            states.add(new StateTraffic(stage, admin, producing, tenant, key));
            pipelines.add(new PipelineTraffic(stage, admin, producing, tenant, key));
            Where deep = new Where(producers.size(), tenant, key, Admin.PLAIN, Admin.DEEP, "", 0);
            backlogs.add(deep);
            new InitialBacklog(stage, producing, deep).publish(load.backlog());
        }
        for (int i = 0; i < load.tenants(); i++) {
            String tenant = "small-" + i;
            Where where = new Where(producers.size(), tenant, admin.onboard(tenant), Admin.PLAIN, i % nodes);
            tenants.add(tenant);
            producers.add(new Feeder(stage, producing, where, Turnout.Role.SMALL_TENANT, 1));
            take(where);
        }
        partitioned.add(new PartitionTraffic(stage, admin, producing, partitionsKey));
        unrest.start();
        producers.forEach(producer -> feeding.add(new Thread(producer, "chaos-producer")));
        feeding.forEach(Thread::start);
    }

    private void consume(Where where) {
        for (int i = 0; i < TAKERS_PER_QUEUE; i++) {
            take(where);
        }
        if (where.isSteady()) {
            // Its pauses are judged, so it must never be without a consumer.
            take(where, true);
        }
    }

    private void take(Where where) {
        take(where, false);
    }

    private void take(Where where, boolean stays) {
        takers.add(new Taker(stage, where, takers.size(), stays, later, random.nextLong()));
    }

    /** Some producers reconnect, each to its own node if possible. */
    void goHome(SplittableRandom chosen) {
        producers.stream().filter(producer -> chosen.nextInt(3) == 0).forEach(ChaosProducer::goHome);
    }

    int producers() {
        return producers.size();
    }

    /** Consumers die and are born, until it is calm; then all live. */
    private void unsettle() {
        while (!closing) {
            for (Taker taker : takers) {
                revive(taker);
            }
            try {
                Thread.sleep(500 + random.nextInt(3_000));
            } catch (InterruptedException e) {
                return;
            }
            Taker chosen = takers.get(random.nextInt(takers.size()));
            if (!calm && !chosen.stays()) {
                // The last of a kind returns as that kind, since the run expects messages of each.
                if (takers.stream().anyMatch(other -> other != chosen && other.role() == chosen.role())) {
                    chosen.replace(random.nextBoolean());
                } else {
                    chosen.die(random.nextBoolean());
                }
            }
        }
        takers.forEach(taker -> taker.die(false));
    }

    private void revive(Taker taker) {
        if (!taker.isAlive()) {
            try {
                taker.die(false);
                taker.begin(random.nextInt(stage.cluster().size()));
            } catch (RuntimeException notNow) {
                // Tried again in the next round; if it never comes back, the queue is not drained, and that is told.
                return;
            }
        }
    }

    /** Ends publishing and waits until every queue is empty; what does not come to that is a violation. */
    void drain() throws InterruptedException {
        producers.forEach(ChaosProducer::stop);
        protocols.forEach(ProtocolTraffic::stop);
        partitioned.forEach(PartitionTraffic::stop);
        kafka.forEach(KafkaTraffic::stop);
        for (Thread thread : feeding) {
            thread.join();
        }
        calm = true;
        backlogs.forEach(this::take);
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(DRAIN_MS);
        String left = left();
        while (!left.isEmpty() && System.nanoTime() < deadlineNs) {
            Thread.sleep(500);
            left = left();
        }
        if (!left.isEmpty()) {
            stage.judge().violation(Kind.STUCK, "not drained " + DRAIN_MS / 1_000 + " s after the last fault: " + left);
        }
        for (StateTraffic state : states) {
            state.drain(DRAIN_MS);
        }
        for (PipelineTraffic pipeline : pipelines) {
            pipeline.drain(DRAIN_MS);
        }
        for (ProtocolTraffic protocol : protocols) {
            protocol.drain(DRAIN_MS);
        }
        for (PartitionTraffic traffic : partitioned) {
            traffic.drain(DRAIN_MS);
        }
        for (KafkaTraffic traffic : kafka) {
            traffic.drain(DRAIN_MS);
        }
        stage.judge().judgeEnd();
    }

    private String left() {
        StringBuilder left = new StringBuilder();
        try {
            for (String tenant : tenants) {
                long held = admin.held(tenant);
                if (held > 0) {
                    left.append(tenant).append(" contains ").append(held).append("; ");
                }
            }
        } catch (IOException e) {
            left.append(e.getMessage());
        }
        long open = stage.judge().figures().withoutOutcome();
        if (open > 0) {
            left.append(open).append(" messages have no outcome");
        }
        return left.toString();
    }

    @Override
    public void close() throws InterruptedException {
        closing = true;
        producers.forEach(ChaosProducer::stop);
        feeding.forEach(Thread::interrupt);
        unrest.interrupt();
        unrest.join();
        for (Thread thread : feeding) {
            thread.join(5_000);
        }
        takers.forEach(taker -> taker.die(false));
        states.forEach(StateTraffic::close);
        partitioned.forEach(PartitionTraffic::close);
        pipelines.forEach(PipelineTraffic::close);
        for (ProtocolTraffic protocol : protocols) {
            protocol.close();
        }
        for (KafkaTraffic traffic : kafka) {
            traffic.close();
        }
        later.shutdownNow();
        producing.close();
    }
}
