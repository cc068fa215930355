package io.sluice.queuegroups.machine;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.commons.support.conversion.ConversionSupport;

/** For {@link RecordedLogs}: the logs that the tests and simulations of single features leave in their harnesses. */
final class ScenarioLogs {
    private static final HierarchyTraversalMode ORDER = HierarchyTraversalMode.TOP_DOWN;

    /** Leaves out the tests of bounds, whose states are large. */
    private static final int MAX_LOG_BYTES = 60_000;

    /** Leaves out the rows of a table that have quotes, empty values or another delimiter. */
    private static final String PLAIN_ROW = "[\\w.-]+(, ?[\\w.-]+)*";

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
            UnroutedMessagesTest.class,
            ChangedMatchesTest.class,
            DeduplicatedRetriesTest.class,
            DeletionIfEmptyTest.class,
            KeepUnackedTest.class,
            LeaseGraceTest.class,
            LostResponsesTest.class,
            QueueRolesTest.class,
            RedriveTargetChangeTest.class,
            StreamStorageTest.class,
            SubscriptionModesTest.class,
            TopicQueueTest.class,
            TransactionTimeoutsTest.class);

    private ScenarioLogs() {}

    static List<List<ByteBuffer>> all() {
        List<List<ByteBuffer>> logs = new ArrayList<>();
        LongStream.rangeClosed(1, 3).forEach(seed -> logs.addAll(logsOf(() -> new StateSimulation(seed).run(100))));
        logs.addAll(logsOf(() -> new TransactionSimulation(1, TransactionSimulation.Fault.NONE).run()));
        logs.addAll(logsOf(() -> new FifoSimulationTest().eachAnswerIsThatOfTheModel(1)));
        for (Class<?> type : TESTS) {
            for (Method test : AnnotationSupport.findAnnotatedMethods(type, Testable.class, ORDER)) {
                arguments(test)
                        .map(values -> logsOf(() -> run(test, ReflectionSupport.newInstance(type), values)))
                        .flatMap(List::stream)
                        .filter(log -> log.size() > 2
                                && log.stream().mapToInt(ByteBuffer::remaining).sum() < MAX_LOG_BYTES)
                        .forEach(logs::add);
            }
        }
        return logs.stream().distinct().toList();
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
        CsvSource rows = test.getAnnotation(CsvSource.class);
        return rows == null
                ? values.stream().map(value -> new Object[] {value})
                : Stream.of(rows.value())
                        .filter(row -> row.matches(PLAIN_ROW))
                        .map(row -> convert(row.split(", ?", -1), test.getParameterTypes()));
    }

    private static Object[] convert(String[] words, Class<?>[] types) {
        return IntStream.range(0, types.length)
                .mapToObj(i -> ConversionSupport.convert(words[i], types[i], null))
                .toArray();
    }

    private static void run(Method test, Object instance, Object[] arguments) {
        AnnotationSupport.findAnnotatedMethods(instance.getClass(), BeforeEach.class, ORDER)
                .forEach(before -> ReflectionSupport.invokeMethod(before, instance));
        ReflectionSupport.invokeMethod(test, instance, arguments);
    }

    /** Returns a log for each harness that the scenario creates. */
    static List<List<ByteBuffer>> logsOf(Runnable scenario) {
        List<List<ByteBuffer>> logs = new ArrayList<>();
        Harness.OBSERVER.set(created -> logs.add(watch(created)));
        try {
            scenario.run();
        } finally {
            Harness.OBSERVER.remove();
        }
        return logs;
    }

    /** Scenarios delete the entries that the machine has released. The returned list gets and keeps all of them. */
    private static List<ByteBuffer> watch(Harness h) {
        List<ByteBuffer> entries = new ArrayList<>();
        try {
            Field log = Harness.class.getDeclaredField("log");
            log.setAccessible(true);
            log.set(h, new TreeMap<Long, ByteBuffer>() {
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
}
