package io.sluice.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.MoveOrder;
import io.sluice.queuegroups.api.QueueId;
import io.sluice.queuegroups.api.QueueReports;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.ShardRouter;
import io.sluice.queuegroups.api.command.ForgetImportCommand;
import io.sluice.queuegroups.api.command.LeaveGroupCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Stands in for the control shard, which never fails here: orders moves of groups, and has on record where they are;
 * nodes learn of it sooner or later.
 */
final class SimControl {
    private static final long PATIENCE_NS = 15_000 * World.MILLI_NS;
    private static final int ANNOUNCE_MICROS = 30_000;

    private final Cluster cluster;
    private final World world;
    final List<SimGroup> groups = new ArrayList<>();

    /** Whether nodes learn of no change, as if their replicas of the control shard lagged. */
    boolean withholds;

    private long lastMoveId = 1_000;
    private int moved;
    private String last = "";

    SimControl(Cluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
    }

    SimGroup group(String tenant, String name, int shard) {
        SimGroup group = new SimGroup(tenant, 100L * (groups.size() + 1), name, shard);
        groups.add(group);
        return group;
    }

    /** Changes a group once no move of it is under way, and tells its shard and then the nodes. */
    void redefine(SimGroup group, Runnable change, Runnable then) {
        if (group.busy) {
            world.after(100 * World.MILLI_NS, () -> redefine(group, change, then));
            return;
        }
        group.busy = true;
        change.run();
        define(group, group.shard, group.blueprint().commands(), () -> {
            announce(group);
            world.after(ANNOUNCE_MICROS * 1_000L, then);
        });
    }

    boolean isBusy() {
        return groups.stream().anyMatch(group -> group.busy);
    }

    /** What was last said of a move. */
    String last() {
        return last;
    }

    int movedCount() {
        return moved;
    }

    /** Has a group go to its other shard, unless it is busy. */
    void move(SimGroup group) {
        if (!group.busy) {
            group.busy = true;
            group.leaves = group.shard;
            group.moveId = ++lastMoveId;
            announce(group);
            order(group, new MoveOrder(group.tenantId, group.id, group.moveId, group.otherShard));
        }
    }

    private void order(SimGroup group, MoveOrder order) {
        ask(router -> router.move(group.shard, order), progress -> {
            last = order + ": " + progress;
            world.note("move " + last);
            switch (progress.state()) {
                case WORKING -> order(group, order);
                case ADOPTED -> {
                    moved++;
                    group.otherShard = group.shard;
                    group.shard = order.toShard();
                    endMove(group, new LeaveGroupCommand(order.moveId()));
                }
                case CALLED_OFF -> endMove(group, new ForgetImportCommand(order.moveId()));
            }
        });
    }

    private void endMove(SimGroup group, Payload cleanUp) {
        group.leaves = -1;
        announce(group);
        define(group, group.otherShard, List.of(cleanUp.forGroup(group.tenantId, group.id)), () -> {});
    }

    void announce(SimGroup group) {
        if (withholds) {
            return;
        }
        cluster.nodes().forEach(node -> world.after(world.drawNs(100, ANNOUNCE_MICROS), () -> node.learn(group)));
    }

    private void define(SimGroup group, int shard, List<ShardCommand> commands, Runnable then) {
        if (commands.isEmpty()) {
            group.busy = false;
            then.run();
        } else {
            ask(
                    router -> router.define(shard, commands.get(0)),
                    done -> define(group, shard, commands.subList(1, commands.size()), then));
        }
    }

    /** Says so if the queue is not empty. */
    Stream<String> leftIn(SimGroup group, String queue) {
        long queueId = group.queueId(queue);
        QueueReports reports = await(router -> router.ask(
                group.shard, ShardQuestion.STATS, new QueueReports.Query(List.of(new QueueId(group.id, queueId)))));
        QueueStats stats = reports.byQueue().get(queueId).details().stats();
        long count = stats.ready() + stats.delayed() + stats.unacked();
        return count == 0 ? Stream.empty() : Stream.of(queue + " still holds " + count + " messages");
    }

    /** Lets time pass until a shard answers. */
    <T> T await(Function<ShardRouter, Future<T>> question) {
        List<T> answers = new ArrayList<>();
        ask(question, answers::add);
        assertThat(cluster.runUntil(() -> !answers.isEmpty()))
                .as(() -> "an answer after\n" + world.trace())
                .isTrue();
        return answers.get(0);
    }

    /** Asks through any node, until one answers. */
    private <T> void ask(Function<ShardRouter, Future<T>> question, Consumer<T> then) {
        List<SimNode> open = cluster.nodes().stream()
                .filter(node -> node.groups() != null && node.process().runs())
                .toList();
        if (open.isEmpty()) {
            world.after(200 * World.MILLI_NS, () -> ask(question, then));
            return;
        }
        boolean[] over = new boolean[1];
        Consumer<Runnable> once = what -> {
            if (!over[0]) {
                over[0] = true;
                what.run();
            }
        };
        question.apply(open.get(world.random.nextInt(open.size())).groups().router())
                .onComplete(answer -> once.accept(() -> {
                    if (answer.succeeded()) {
                        then.accept(answer.result());
                    } else {
                        world.after(100 * World.MILLI_NS, () -> ask(question, then));
                    }
                }));
        // The node may be dead or frozen.
        world.after(PATIENCE_NS, () -> once.accept(() -> ask(question, then)));
    }
}
