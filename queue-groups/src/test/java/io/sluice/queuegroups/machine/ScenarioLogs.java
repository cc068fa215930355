package io.sluice.queuegroups.machine;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/** For {@link RecordedLogs}: the logs that the tests and simulations of single features leave in their harnesses. */
final class ScenarioLogs {
    private static final HierarchyTraversalMode ORDER = HierarchyTraversalMode.TOP_DOWN;

    /** Leaves out the tests of bounds, whose states are large. */
    private static final int MAX_LOG_BYTES = 60_000;

    /** Add the tests of a new feature here. Parameterized methods run with their listed values. */
    private static final List<Class<?>> TESTS = List.of(
            CountedMessagesTest.class,
            ExchangesTest.class,
            HeaderSortingTest.class,
            MachineSelectorsTest.class,
            OutboxesTest.class,
            SessionStatesTest.class,
            RetainedMessagesTest.class,
            SelectivePullsTest.class,
            StateQueueTest.class,
            StreamTest.class,
            SubscriptionOptionsTest.class,
            FormConversionTest.class,
            UsageBookTest.class,
            CompactionTest.class,
            ConsumerGroupExpiryTest.class,
            ExpiryHoldsTest.class,
            IdleClockTest.class,
            KeptQueuesTest.class,
            OmittedKeysTest.class,
            OverLimitTest.class,
            PartitionOutboxesTest.class,
            PlugInExchangesTest.class,
            PoisonMessagesTest.class,
            PoliciesTest.class,
            PriorityLevelsTest.class,
            QueueSurveyTest.class,
            RecordTimesTest.class,
            RoutedCopiesTest.class,
            SessionMessageListsTest.class,
            SharedPrefetchTest.class,
            StampsTest.class,
            LinkCursorsTest.class,
            DeferredMessagesTest.class,
            StickyKeysTest.class,
            TakeoverTest.class,
            UnresumableConsumersTest.class,
            AbortedRecordsTest.class,
            AwaitedClientsTest.class,
            DeadLettersTest.class,
            ExchangeRatesTest.class,
            FurtherPartitionsTest.class,
            KafkaTransactionsTest.class,
            SoftDeletedSubscriptionsTest.class,
            LastUseTest.class,
            UnroutedMessagesTest.class);

    /** The types of the fields through which a test reaches its harnesses. */
    private static final List<Class<?>> HOLDERS =
            List.of(Harness.class, TwoShards.class, RoutedGroup.class, CompactedStream.class, MqttTopic.class);

    private ScenarioLogs() {}

    static List<List<ByteBuffer>> all() {
        List<List<ByteBuffer>> logs = new ArrayList<>();
        for (long seed = 1; seed <= 3; seed++) {
            logs.addAll(logsOf(new StateSimulation(seed), simulation -> simulation.run(100)));
        }
        logs.addAll(logsOf(new TransactionSimulation(1, TransactionSimulation.Fault.NONE), TransactionSimulation::run));
        logs.addAll(logsOf(new FifoSimulationTest(), simulation -> simulation.eachAnswerIsThatOfTheModel(1)));
        for (Class<?> type : TESTS) {
            for (Method test : AnnotationSupport.findAnnotatedMethods(type, Testable.class, ORDER)) {
                arguments(test)
                        .map(values -> logsOf(ReflectionSupport.newInstance(type), it -> run(test, it, values)))
                        .flatMap(List::stream)
                        .filter(log -> log.size() > 2
                                && log.stream().mapToInt(ByteBuffer::remaining).sum() < MAX_LOG_BYTES)
                        .forEach(logs::add);
            }
        }
        return logs;
    }

    /** The arguments of each run. A method with another source of arguments is not run. */
    private static Stream<Object[]> arguments(Method test) {
        if (test.getParameterCount() == 0) {
            return Stream.<Object[]>of(new Object[0]);
        }
        List<Object> values = new ArrayList<>();
        ValueSource listed = test.getAnnotation(ValueSource.class);
        if (listed != null) {
            LongStream.of(listed.longs()).forEach(values::add);
            IntStream.of(listed.ints()).forEach(values::add);
            values.addAll(List.of(listed.strings()));
            for (boolean value : listed.booleans()) {
                values.add(value);
            }
        }
        EnumSource constants = test.getAnnotation(EnumSource.class);
        if (constants != null) {
            List<String> names = List.of(constants.names());
            Stream.of(test.getParameterTypes()[0].getEnumConstants())
                    .filter(constant -> names.isEmpty() || names.contains(((Enum<?>) constant).name()))
                    .forEach(values::add);
        }
        return values.stream().map(value -> new Object[] {value});
    }

    private static void run(Method test, Object instance, Object[] arguments) {
        AnnotationSupport.findAnnotatedMethods(instance.getClass(), BeforeEach.class, ORDER)
                .forEach(before -> ReflectionSupport.invokeMethod(before, instance));
        ReflectionSupport.invokeMethod(test, instance, arguments);
    }

    static <T> List<List<ByteBuffer>> logsOf(T owner, Consumer<T> scenario) {
        List<List<ByteBuffer>> logs = harnesses(owner).map(ScenarioLogs::watch).toList();
        scenario.accept(owner);
        return logs;
    }

    /** Scenarios delete the entries that the machine has released. The returned list gets and keeps all of them. */
    private static List<ByteBuffer> watch(Harness h) {
        List<ByteBuffer> entries = new ArrayList<>(h.log.values());
        try {
            Field log = Harness.class.getDeclaredField("log");
            log.setAccessible(true);
            log.set(h, new TreeMap<Long, ByteBuffer>(h.log) {
                private ShardMachine watched = h.machine;

                @Override
                public ByteBuffer put(Long index, ByteBuffer entry) {
                    // A machine that was restarted continues the log. That of another shard does not.
                    if (h.machine.equals(watched) || h.machine.stateHash() == watched.stateHash()) {
                        watched = h.machine;
                        entries.add(entry);
                    }
                    return super.put(index, entry);
                }
            });
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
        return entries;
    }

    private static Stream<Harness> harnesses(Object owner) {
        if (owner instanceof Harness harness) {
            return Stream.of(harness);
        }
        if (owner instanceof TwoShards two) {
            return two.shards.stream();
        }
        return ReflectionSupport.streamFields(owner.getClass(), field -> HOLDERS.contains(field.getType()), ORDER)
                .flatMap(field -> harnesses(
                        ReflectionSupport.tryToReadFieldValue(field, owner).getOrThrow(IllegalStateException::new)))
                .distinct();
    }
}
