package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.sluice.testsupport.Sampled;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Compiles one class of the machine with a fault in it: the simulation must fail within its first seeds. */
class PlantedMachineFaultsTest {
    private static final Path SOURCES = Path.of("src/main/java/io/sluice/queuegroups/machine");
    private static final int SEEDS = 15;

    @TempDir
    Path folder;

    @Test
    void findsNothingWithoutAFault() throws Exception {
        simulate(MachineSimulationTest.class, 1);
    }

    static Stream<Arguments> faultsOfQueuesAndTransactions() {
        return Stream.of(
                arguments(
                        "a floor that is one too high",
                        MachineSimulationTest.class,
                        "store/MessageList",
                        "end : cursorCounts.firstLongKey()",
                        "end : Math.min(end, cursorCounts.firstLongKey() + 1)"),
                arguments(
                        "a stream whose floor is one too high",
                        StreamSimulation.class,
                        "queue/topic/ListCapacity",
                        "remainingMessages(list) < 0",
                        "remainingMessages(list) <= 0"),
                arguments(
                        "a seek that passes the messages of its time",
                        StreamSimulation.class,
                        "store/TimeSearch",
                        "enteredMs(run) < timeMs",
                        "enteredMs(run) <= timeMs"),
                arguments(
                        "a subscription that is not woken",
                        MachineSimulationTest.class,
                        "queue/topic/TopicSubscriptions",
                        "while (!list.idleSubscriptions.isEmpty())",
                        "while (list.idleSubscriptions.size() > 1)"),
                arguments(
                        "a pin that is missing after relocation",
                        MachineSimulationTest.class,
                        "store/Relocation",
                        "ledger.acquire(stored);",
                        "ledger.acquire(run);"),
                arguments(
                        "a transaction that does not ack",
                        MachineSimulationTest.class,
                        "group/AtomicPublishes",
                        "ack(client, acks);",
                        ""),
                arguments(
                        "a transaction that publishes with a stale receipt",
                        MachineSimulationTest.class,
                        "group/AtomicPublishes",
                        "acks.firstStale()",
                        "0"));
    }

    static Stream<Arguments> faultsOfSnapshotsAndScheduling() {
        return Stream.of(
                arguments(
                        "a pause that a snapshot forgets",
                        MachineSimulationTest.class,
                        "queue/topic/TopicSubscriptionCodec",
                        "(flags & PAUSED) != 0",
                        "false"),
                arguments(
                        "a consumer that changes before a capture has it",
                        MachineSimulationTest.class,
                        "group/Consumers",
                        "subscription(subscriber).find(client)",
                        "subscriber"),
                arguments(
                        "a subscription that changes before a capture has it",
                        MachineSimulationTest.class,
                        "queue/topic/TopicSubscriptions",
                        "byId.beforeChange(next.id());",
                        ""),
                arguments(
                        "a topic that exceeds its bound",
                        MachineSimulationTest.class,
                        "queue/topic/ListCapacity",
                        "max) - list.messages()",
                        "max) + 1 - list.messages()"),
                arguments(
                        "priorities that are reversed",
                        MachineSimulationTest.class,
                        "store/LaneScheduler",
                        "- ageMs * levels.priorityOf(lane.id)",
                        "+ ageMs * levels.priorityOf(lane.id)"),
                arguments(
                        "turns that favour the busiest lane",
                        MachineSimulationTest.class,
                        "store/LaneScheduler",
                        "return lane.unacked;",
                        "return -lane.unacked;"),
                arguments(
                        "a bit of a state queue that is not set",
                        StateSimulationTest.class,
                        "queue/keyed/StateCursor",
                        "!(isTaken ? blocked : ready).add(row)",
                        "isTaken || !ready.add(row)"));
    }

    @Sampled(oneIn = 4)
    @ParameterizedTest(name = "{0}")
    @MethodSource({"faultsOfQueuesAndTransactions", "faultsOfSnapshotsAndScheduling"})
    void finds(String fault, Class<?> simulation, String type, String right, String wrong) throws Exception {
        Path source = SOURCES.resolve(type + ".java");
        String text = Files.readString(source);
        assertThat(text).contains(right);
        Path planted = Files.writeString(folder.resolve(source.getFileName()), text.replace(right, wrong));
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-encoding",
                                "UTF-8",
                                "-d",
                                folder.toString(),
                                planted.toString()))
                .isZero();
        assertThatThrownBy(() -> simulate(simulation, SEEDS), fault)
                .cause()
                .isInstanceOf(AssertionError.class)
                .hasMessageStartingWith("seed ");
    }

    /** Loads the machine and its tests anew, from the folder first. All other classes are shared, and stay compiled. */
    private static final class PlantedLoader extends URLClassLoader {
        PlantedLoader(Path folder) throws IOException {
            super(
                    new URL[] {folder.toUri().toURL(), home(ShardMachine.class), home(Simulation.class)},
                    Simulation.class.getClassLoader());
        }

        private static URL home(Class<?> type) {
            return type.getProtectionDomain().getCodeSource().getLocation();
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("io.sluice.queuegroups.") || name.startsWith("io.sluice.queuegroups.api.")) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
        }
    }

    private void simulate(Class<?> simulation, int seeds) throws Exception {
        try (PlantedLoader own = new PlantedLoader(folder)) {
            Method run = own.loadClass(simulation.getName()).getDeclaredMethod("run", long.class);
            run.setAccessible(true);
            for (long seed = 1; seed <= seeds; seed++) {
                run.invoke(null, seed);
            }
        }
    }
}
