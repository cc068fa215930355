package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.Seeds;
import io.sluice.queuegroups.api.Origin;
import io.sluice.queuegroups.api.command.GatewayLostCommand;
import io.sluice.queuegroups.machine.ModelQueue.Message;
import io.sluice.queuegroups.machine.context.ClientKey;
import io.sluice.queuegroups.machine.store.TenantUsage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Random runs from {@link Seeds}; {@code -Dsluice.simulation.steps=N} makes each longer. What a failing seed found
 * becomes a test of its own in {@link FoundBySimulationTest}, which outlives changes of the generator.
 */
class MachineSimulationTest {
    private static final long[] QUEUES = {10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24};

    static LongStream seeds() {
        return Seeds.from(1, 20);
    }

    static LongStream laterSeeds() {
        return Seeds.from(21, 8);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void machineDoesWhatTheModelAllowsForRandomSeeds(long seed) {
        run(seed);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("laterSeeds")
    void theSameHoldsWhileTheLeaderConsolidates(long seed) {
        run(seed, true);
    }

    /** These seeds switch orderByKey off before the raise of the format, or let lanes that are off run empty. */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {6647804759849L, 7700000000081L, 7700000000118L, 7700000000485L})
    void theSameHoldsAfterAnOrderWasSwitchedOff(long seed) {
        run(seed);
    }

    static void run(long seed) {
        run(seed, false);
    }

    private static void run(long seed, boolean consolidates) {
        Simulation simulation = new Simulation(seed);
        simulation.consolidates = consolidates;
        try {
            simulate(simulation, Integer.getInteger("sluice.simulation.steps", 300));
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError("seed " + seed + " at index " + simulation.index + ": " + e.getMessage(), e);
        }
    }

    private static void simulate(Simulation s, int steps) {
        begin(s);
        steps(s, steps);
        drain(s);
    }

    /** The log of a random run. */
    static List<ByteBuffer> randomLog(long seed, int steps) {
        Simulation s = new Simulation(seed);
        begin(s);
        steps(s, steps);
        return s.history;
    }

    private static void begin(Simulation s) {
        for (long queueId : QUEUES) {
            s.step(List.of(new Actions(s).define(queueId)));
        }
        for (long topicId : TopicActions.TOPICS) {
            s.step(List.of(new TopicActions(s).define(topicId)));
        }
        s.step(List.of(new Actions(s).open()));
    }

    private static void steps(Simulation s, int count) {
        SimulatedMove move = null;
        int raiseAt = List.of(0, 0, count / 3, count).get(s.random.nextInt(4));
        for (int step = 0; step < count; step++) {
            if (step >= raiseAt && s.model.version < 2) {
                s.raise();
            } else if (s.model.version >= 2 && s.random.nextInt(20) == 0) {
                s.changeTimes();
            }
            if (s.random.nextInt(3) == 0) {
                s.model.nowMs += s.random.nextInt(s.random.nextInt(50) == 0 ? 30_000 : 60);
            }
            List<Action> actions = new ArrayList<>();
            for (int i = s.random.nextInt(4); i >= 0; i--) {
                actions.add(action(s));
            }
            s.step(actions);
            disturb(s);
            if (s.consolidates && step % 5 == 0) {
                s.consolidate();
            }
            if (move == null && s.random.nextInt(60) == 0) {
                move = new SimulatedMove(s, step + 1);
            }
            move = move != null && move.step() ? move : null;
        }
        if (move != null) {
            move.callOff();
        }
    }

    private static Action action(Simulation s) {
        Actions clients = new Actions(s);
        ConsumerActions more = new ConsumerActions(s);
        PullActions pulls = new PullActions(s);
        TopicActions topics = new TopicActions(s);
        int dice = s.random.nextInt(1150);
        if (dice < 300) {
            return clients.publish();
        } else if (dice < 550) {
            return clients.settle();
        } else if (dice < 650) {
            return dice < 580 ? topics.change() : clients.tick();
        } else if (dice < 730) {
            return s.random.nextInt(3) == 0 ? topics.subscribe() : more.subscribe();
        } else if (dice < 760) {
            return more.unsubscribe();
        } else if (dice < 790) {
            return more.setPrefetch();
        } else if (dice < 820) {
            return more.detach();
        } else if (dice < 850) {
            return more.attach();
        } else if (dice < 880) {
            return clients.open();
        } else if (dice < 895) {
            return clients.close();
        } else if (dice < 910) {
            return clients.skip();
        } else if (dice < 930) {
            return more.malformed(action(s).command);
        } else if (dice < 960) {
            return more.relocate();
        } else if (dice < 975) {
            return s.random.nextInt(6) == 0 ? topics.redefine() : clients.redefine();
        } else if (dice < 985) {
            return s.random.nextInt(6) == 0 ? topics.purge() : more.purge();
        } else if (dice < 991) {
            return more.gatewayLost();
        } else if (dice < 998) {
            return s.random.nextBoolean() ? new DeadLetterActions(s).redrive() : new DeadLetterActions(s).pick();
        } else if (dice < 1008 && FormatFeature.SILENT_GATEWAYS.isIn(s.model.version)) {
            return pulls.gatewaySilent();
        } else if (dice < 1070) {
            return pulls.receive();
        } else if (dice < 1147) {
            return pulls.settle();
        }
        return s.model.queues.size() > 5 ? more.deleteQueue() : clients.tick();
    }

    private static void disturb(Simulation s) {
        switch (s.random.nextInt(40)) {
            case 0 -> s.crash();
            case 1 -> s.restartReplica();
            case 2, 3 -> s.snapshot();
            case 4, 5 -> s.compareReplica();
            case 6, 7 -> s.settleTime();
            case 8, 9, 10 -> s.forgetDeadEntries();
            default -> {}
        }
    }

    /** Everything that is alive is delivered and acked in the end, and nothing stays behind. */
    private static void drain(Simulation s) {
        s.step(List.of(lose(s, 1)));
        s.step(List.of(lose(s, 2)));
        for (long queueId : QUEUES) {
            if (s.model.queues.containsKey(queueId)) {
                // Messages for a deleted dead-letter queue would never leave.
                s.step(List.of(new Actions(s).define(queueId, 0)));
                ClientKey client = new ClientKey(new Origin(3, 1, 0).pack(), queueId);
                s.step(List.of(new ConsumerActions(s).subscribe(client, queueId, 1000, Long.MAX_VALUE)));
            }
        }
        new TopicActions(s).consumeAll();
        for (int round = 0; round < 60 || ModelTopic.everyMessage(s.model).anyMatch(m -> alive(s, m)); round++) {
            assertThat(round)
                    .as(
                            "rounds until all is acked; left: %s",
                            ModelTopic.everyMessage(s.model)
                                    .filter(m -> alive(s, m))
                                    .limit(5)
                                    .toList())
                    .isLessThan(5_000);
            // What failed often waits for a minute and more.
            long dueMs = s.machine.nextDueMs();
            s.model.nowMs = round < 60 || dueMs == Long.MAX_VALUE ? s.model.nowMs + 20 : Math.max(s.model.nowMs, dueMs);
            s.step(List.of(new Actions(s).tick()));
            s.settleTime();
            s.model.consumers.values().stream()
                    .filter(consumer -> !consumer.out.isEmpty())
                    .toList()
                    .forEach(consumer -> s.step(List.of(new Actions(s).ackAll(consumer))));
            ModelTopic.pulled(s.model).stream()
                    .filter(queue -> !queue.pulls.holder.out.isEmpty())
                    .toList()
                    .forEach(queue -> s.step(List.of(new PullActions(s).ackAll(queue))));
            s.forgetDeadEntries();
        }
        s.settleTime();
        assertThat(s.machine.ledgers().liveBytes(0, Long.MAX_VALUE))
                .as("bytes alive in the end")
                .isZero();
        TenantUsage usage = s.machine.ledgers().usage(Harness.TENANT);
        assertThat(usage.storageBytes() + usage.unacked()).isZero();
        s.crash();
        s.restartReplica();
        s.compareReplica();
    }

    private static boolean alive(Simulation s, Message message) {
        return !message.gone && message.expiryMs > s.model.nowMs;
    }

    private static Action lose(Simulation s, int node) {
        Action action = new Action(new GatewayLostCommand(node, 1, 0).forShard());
        action.before =
                () -> s.model.lose(client -> Origin.unpack(client.origin()).node() == node, 0);
        return action;
    }
}
