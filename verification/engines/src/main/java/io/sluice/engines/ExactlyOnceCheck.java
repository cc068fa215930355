package io.sluice.engines;

import static io.sluice.engines.EngineRig.require;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * Kills an engine's workers and the leaders of three nodes under a steady input, and requires exact results.
 *
 * <p>One reader follows the output during the faults, since a later reader would miss records that were visible only
 * until their abort.
 */
final class ExactlyOnceCheck {
    private static final int MOST_WORKERS = 6;

    private final EngineRig rig;
    private final EngineTopics sluice;
    private final OnceEngine engine;
    private final SteadyFeed feed;
    private final KafkaConsumer<String, String> reader;
    private final ExactCounts followed = new ExactCounts();
    private int workerCount;

    private ExactlyOnceCheck(
            EngineRig rig,
            EngineTopics sluice,
            OnceEngine engine,
            SteadyFeed feed,
            KafkaConsumer<String, String> reader) {
        this.rig = rig;
        this.sluice = sluice;
        this.engine = engine;
        this.feed = feed;
        this.reader = reader;
    }

    static void run(EngineRig rig, EngineCluster cluster, EngineTopics sluice, OnceEngine engine) throws Exception {
        sluice.create(OnceEngine.OUTPUT, 4, Map.of());
        rig.await(
                "the output topic is listed",
                () -> !sluice.partitions(OnceEngine.OUTPUT).isEmpty());
        try (engine;
                var reader = sluice.reader(OnceEngine.OUTPUT);
                SteadyFeed feed = new SteadyFeed(engine)) {
            ExactlyOnceCheck check = new ExactlyOnceCheck(rig, sluice, engine, feed, reader);
            check.causeFaults(cluster);
            check.judge();
        }
    }

    private void causeFaults(EngineCluster cluster) throws Exception {
        startWorker();
        awaitNewResults();
        // A kill can fall between two transactions.
        do {
            require(workerCount < MOST_WORKERS, "no killed worker left a transaction to abort");
            awaitOpenTransaction();
            replaceWorker();
            awaitNewResults();
        } while (skippedCount() == 0);

        killAndRestart(cluster, coordinator(), "the coordinator");
        Node leader = partitionLeader();
        killAndRestart(
                cluster,
                leader,
                leader.id() == coordinator().id() ? "the coordinator, which leads all" : "a partition's leader");

        Node coordinator = coordinator();
        awaitOpenTransaction();
        cluster.kill(coordinator.port(), "the coordinator");
        replaceWorker();
        awaitNewResults();
    }

    private void killAndRestart(EngineCluster cluster, Node node, String role) throws Exception {
        awaitOpenTransaction();
        EngineCluster.Member killed = cluster.kill(node.port(), role);
        awaitNewResults();
        cluster.restart(killed);
    }

    private void judge() throws Exception {
        int lineCount = feed.finish();
        rig.await("all " + lineCount + " results have arrived", () -> follow() >= lineCount);
        rig.await("the engine has committed its position", engine::hasCommitted);
        rig.await("no transaction holds readers back", () -> !sluice.hasOpenRecords(OnceEngine.OUTPUT));
        ExactCounts replayed = new ExactCounts();
        sluice.read(OnceEngine.OUTPUT).forEach(replayed::add);
        require(
                follow() == lineCount && replayed.recordCount() == lineCount,
                "of " + lineCount + " results, the first reader got " + followed.recordCount() + ", and a new one "
                        + replayed.recordCount());
        rig.requireAllAlive();
        rig.say(lineCount + " results arrived exactly once, and none of " + skippedCount() + " aborted records");
    }

    private void startWorker() throws Exception {
        workerCount++;
        engine.startWorker("worker-" + workerCount, workerCount);
    }

    private void replaceWorker() throws Exception {
        rig.say("killing the worker");
        rig.kill("worker-" + workerCount);
        startWorker();
    }

    private void awaitOpenTransaction() throws Exception {
        rig.await("a transaction is open", () -> sluice.hasOpenRecords(OnceEngine.OUTPUT));
    }

    /** Waits for results of lines that are not written yet. */
    private void awaitNewResults() throws Exception {
        int lineCount = feed.lineCount();
        rig.await(
                "more than " + lineCount + " results are committed",
                () -> feed.lineCount() > lineCount && follow() > lineCount);
    }

    /** Judges the results that have arrived, and returns the number of all so far. */
    private int follow() {
        ConsumerRecords<String, String> results;
        do {
            results = reader.poll(Duration.ofMillis(50));
            results.forEach(followed::add);
        } while (!results.isEmpty());
        return followed.recordCount();
    }

    /** Sluice writes no markers, so each offset that the reader has skipped belongs to an aborted record. */
    private long skippedCount() {
        return reader.assignment().stream().mapToLong(reader::position).sum() - followed.recordCount();
    }

    /** One node coordinates all transactions and consumer groups of a queue group. */
    private Node coordinator() throws Exception {
        Admin admin = sluice.admin();
        String group = admin.listGroups().all().get().iterator().next().groupId();
        var described = admin.describeClassicGroups(List.of(group)).all().get();
        return described.get(group).coordinator();
    }

    /** Prefers a leader of the output that is not the coordinator. */
    private Node partitionLeader() throws Exception {
        Node coordinator = coordinator();
        var topics = sluice.admin()
                .describeTopics(List.of(OnceEngine.OUTPUT))
                .allTopicNames()
                .get();
        return topics.get(OnceEngine.OUTPUT).partitions().stream()
                .map(TopicPartitionInfo::leader)
                .filter(leader -> leader != null && leader.id() != coordinator.id())
                .findFirst()
                .orElse(coordinator);
    }
}
