package io.sluice.simulation;

import io.sluice.queuegroups.api.transaction.StepOutcome;
import io.sluice.queuegroups.api.transaction.StepOutcome.Status;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import io.sluice.queuegroups.api.transaction.TransactionStep.Writer;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A transactional producer of Kafka. When it is fenced, it starts again, and so fences any other one of its name. */
final class SimTransactor {
    private final Cluster cluster;
    private final World world;
    private final SimPartitions partitions;
    private final CommitJudge judge;
    private final SimStagedOffsets offsets;
    private final SimStepLink link;
    private final List<SimBatchLane> lanes = new ArrayList<>();
    private final String name;
    private final int timeoutMs;
    private final boolean dawdles;
    private Writer writer = Writer.NONE;
    private CommitJudge.Attempt attempt;
    private boolean done;

    /** @param dawdles whether it often waits about as long as its timeout, and leaves its last transaction open */
    record Habits(String name, int timeoutMs, boolean dawdles) {}

    SimTransactor(
            Cluster cluster,
            SimPartitions partitions,
            CommitJudge judge,
            SimStagedOffsets offsets,
            SimStepLink link,
            Habits habits) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.partitions = partitions;
        this.judge = judge;
        this.offsets = offsets;
        this.link = link;
        this.name = habits.name;
        this.timeoutMs = habits.timeoutMs;
        this.dawdles = habits.dawdles;
        SimClient client = cluster.client(partitions.home());
        for (int partition = 0; partition < partitions.count(); partition++) {
            lanes.add(new SimBatchLane(client, judge, partitions.queue, partition));
        }
        init(Writer.NONE);
    }

    boolean isDone() {
        return done;
    }

    private void init(Writer former) {
        link.call(told -> TransactionStep.init(name, former, world.random.nextLong() >>> 1, timeoutMs), outcome -> {
            if (goesOn(outcome)) {
                writer = outcome.writer();
                judge.initialized(name, writer.epoch());
                begin();
            }
        });
    }

    private boolean goesOn(StepOutcome outcome) {
        if (outcome.status() != Status.DONE) {
            judge.check(
                    outcome.status() == Status.FENCED || outcome.status() == Status.TIMED_OUT,
                    "producer " + name + " gets the final error " + outcome);
            judge.count((outcome.status() == Status.FENCED ? "fenced" : "timed out") + " steps of " + name);
            world.after(world.drawNs(1_000, 4_000_000), () -> init(world.chance(0.3) ? writer : Writer.NONE));
        }
        return outcome.status() == Status.DONE;
    }

    private Consumer<StepOutcome> then(Runnable next) {
        return outcome -> {
            if (outcome.status() == Status.TIMED_OUT && world.chance(0.5)) {
                judge.count("aborts after a timeout");
                end(false, this::begin);
            } else if (goesOn(outcome)) {
                next.run();
            }
        };
    }

    private void begin() {
        done = cluster.isStopped() && !dawdles;
        if (!done) {
            attempt = judge.begin();
            add(new TreeSet<>());
        }
    }

    private void add(Set<Integer> added) {
        List<Integer> chosen =
                world.random.ints(3, 0, lanes.size()).distinct().boxed().toList();
        List<TransactionStep.Partition> further = chosen.stream()
                .filter(added::add)
                .map(index -> new TransactionStep.Partition(partitions.queue, index, partitions.group(index).id))
                .toList();
        Runnable write = () -> Future.join(chosen.stream().map(this::append).toList())
                .onFailure(this::refused)
                .onSuccess(all ->
                        world.after(world.drawNs(1, 300_000), world.chance(0.3) ? () -> add(added) : this::stage));
        if (further.isEmpty()) {
            write.run();
        } else {
            TransactionStep step = TransactionStep.add(name, writer, further, "");
            link.call(told -> step, then(write));
        }
    }

    private Future<Void> append(int partition) {
        return lanes.get(partition)
                .append(
                        writer,
                        Stream.generate(() -> judge.addRecord(attempt))
                                .limit(1 + world.random.nextInt(2))
                                .toList());
    }

    /** The next step must show that this producer is fenced, or that its transaction has timed out. */
    private void refused(Throwable cause) {
        TransactionStep step = TransactionStep.add(name, writer, List.of(), "");
        link.call(told -> step, outcome -> {
            if (goesOn(outcome)) {
                world.violation("a batch of the open t" + attempt.id + " was refused: " + cause.getMessage());
                init(writer);
            }
        });
    }

    private void stage() {
        Runnable pause = () -> world.after(world.drawNs(1, dawdles ? timeoutMs * 2_000 : 300_000), this::decide);
        if (world.chance(0.5)) {
            TransactionStep step = TransactionStep.add(name, writer, List.of(), SimStepLink.CONSUMER_GROUP);
            link.call(told -> step, then(() -> offsets.stage(name, writer, attempt, then(pause))));
        } else {
            pause.run();
        }
    }

    private void decide() {
        if (dawdles && cluster.isStopped()) {
            done = true;
        } else if (world.chance(0.05)) {
            init(writer);
        } else if (world.chance(0.35)) {
            end(false, this::begin);
        } else {
            judge.asksToCommit(attempt, name, writer.epoch());
            end(true, () -> {
                judge.committed(attempt);
                if (!attempt.offsets.isEmpty()) {
                    offsets.checkCursor(name, attempt);
                }
                begin();
            });
        }
    }

    private void end(boolean commit, Runnable next) {
        Writer by = writer;
        link.call(told -> TransactionStep.end(name, by, told.numbers().getOrDefault(by, 0L), commit), outcome -> {
            world.note(name + (commit ? " commits t" : " aborts t") + attempt.id + ": " + outcome);
            if (goesOn(outcome)) {
                judge.count(commit ? "commits" : "aborts");
                next.run();
            }
        });
    }
}
