package io.sluice.queuegroups.machine;

import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.StartPosition;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.Effect;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardEvent;
import io.sluice.queuegroups.api.UsagePage;
import io.sluice.queuegroups.api.command.CountReadsCommand;
import io.sluice.queuegroups.api.command.DeleteGroupCommand;
import io.sluice.queuegroups.api.command.ForwardCommand;
import io.sluice.queuegroups.api.command.ForwardedCommand;
import io.sluice.queuegroups.api.command.PublishCommand;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.RestoreCountersCommand;
import io.sluice.queuegroups.api.command.RestoreMessagesCommand;
import io.sluice.queuegroups.api.command.RestoreProducerCommand;
import io.sluice.queuegroups.api.command.SeekCommand;
import io.sluice.queuegroups.api.command.SortLanesCommand;
import io.sluice.queuegroups.api.command.StateHashCommand;
import io.sluice.queuegroups.api.command.TransactionParts;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.entry.CommandReader;
import io.sluice.queuegroups.machine.store.IndexPages;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Logs of the simulation, with what the machine of one release computed for each entry.
 *
 * @param fields the components that each record in an effect had in that release, by the record's name. Components that
 *     were added later are not compared
 */
record RecordedLogs(Map<String, String> fields, List<List<Step>> logs) {
    private static final int STEPS = 300;
    private static final int SNAPSHOT_EVERY = 150;
    private static final long TOPIC = 10;
    private static final long RESTORED = 11;
    private static final byte[] MESSAGE = {0, 0, 0, 7, 0, 0, 0, 0, 0, 1, 42};
    private static final int MORE_THAN_ONE_FAN_OUT = 1_200;

    /** @param snapshot of the state after the entry; empty for most entries */
    record Step(ByteBuffer entry, long stateHash, int effectsCrc, ByteBuffer snapshot) {}

    /** Runs this build's simulation and machine. */
    static RecordedLogs record(long... seeds) {
        RecordedLogs recorded = new RecordedLogs(new TreeMap<>(), new ArrayList<>());
        for (long seed : seeds) {
            recorded.add(MachineSimulationTest.randomLog(seed, STEPS), SNAPSHOT_EVERY);
        }
        recorded.add(commandsThatTheSimulationLacks(), SNAPSHOT_EVERY);
        Stream.of("work", "topic", "stream").map(SelectorSimulationTest::log).forEach(log -> recorded.add(log, 40));
        recorded.add(FormsLog.entries(), 7);
        recorded.add(RoutingSimulationTest.log(), 40);
        recorded.add(SessionStateSimulation.log(), 20);
        recorded.add(RetainedMessagesTest.log(), 3);
        recorded.add(SessionSimulationTest.log(), 20);
        UnfinishedWorkLogs.all().forEach(log -> recorded.add(log, 2));
        return recorded;
    }

    /** Adds the shortest scenario for each type of command that these logs lack. */
    RecordedLogs withEveryCommand() {
        Set<CommandType> logged = commandTypes();
        List<List<ByteBuffer>> scenarios = new ArrayList<>(ScenarioLogs.all());
        scenarios.sort(Comparator.comparingInt(List::size));
        for (List<ByteBuffer> log : scenarios) {
            if (logged.addAll(commandTypes(log.stream()))) {
                add(log, Math.max(2, log.size() / 4));
            }
        }
        return this;
    }

    Set<CommandType> commandTypes() {
        return commandTypes(logs.stream().flatMap(List::stream).map(Step::entry));
    }

    private static Set<CommandType> commandTypes(Stream<ByteBuffer> entries) {
        Set<CommandType> types = EnumSet.noneOf(CommandType.class);
        entries.forEach(entry -> {
            for (CommandReader command = new CommandReader(entry.duplicate()); command.next(); ) {
                types.add(command.type());
            }
        });
        return types;
    }

    /** Each log gets about four snapshots. */
    static RecordedLogs recordScenarios() {
        RecordedLogs recorded = new RecordedLogs(new TreeMap<>(), new ArrayList<>());
        ScenarioLogs.all().forEach(log -> recorded.add(log, Math.max(2, log.size() / 4)));
        return recorded;
    }

    private static Collection<ByteBuffer> commandsThatTheSimulationLacks() {
        Harness h = new Harness();
        h.queue(TOPIC, QueueOptions.DEFAULT.with(QueueOption.FORM, GroupForm.TOPIC));
        h.apply(LongStream.range(0, MORE_THAN_ONE_FAN_OUT)
                .mapToObj(sender -> h.subscribe(100 + sender, TOPIC, 1))
                .toArray(ShardCommand[]::new));
        h.apply(Harness.publish(1, h.openProducer(1), 1, false, TOPIC, Harness.plain(1, 1)));
        h.apply(h.machine.fanOuts().get(0));
        h.apply(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        h.queue(TOPIC, QueueOptions.DEFAULT.with(Map.of("form", "stream", "defaultSubscription", "all")));
        h.apply(Harness.publish(2, h.openProducer(2), 1, false, TOPIC, Harness.plain(2, 3)));
        h.apply(new CountReadsCommand(TOPIC, 2, 30).forGroup(Harness.TENANT, Harness.GROUP));
        h.apply(new SeekCommand(TOPIC, "all", StartPosition.offset(3)).forGroup(Harness.TENANT, Harness.GROUP));
        h.queue(TOPIC, QueueOptions.DEFAULT.with(QueueOption.DEFAULT_SUBSCRIPTION, "all"));
        h.queue(TOPIC, QueueOptions.DEFAULT.with(Map.of("form", "stream", "defaultSubscription", "all")));
        h.queue(RESTORED, QueueOptions.DEFAULT);
        RestoreMessagesCommand.State ready = RestoreMessagesCommand.State.READY;
        h.apply(Stream.of(
                        new RestoreMessagesCommand(
                                RESTORED, ready, 1, Long.MAX_VALUE, 0, 2, 1, null, 1, ByteBuffer.wrap(MESSAGE)),
                        new RestoreProducerCommand("restored", "key", 1, 5, 2, List.of()),
                        new RestoreCountersCommand(RESTORED, 2, 3, 4, 5))
                .map(payload -> payload.forGroup(Harness.TENANT, Harness.GROUP))
                .toArray(ShardCommand[]::new));
        h.queue(RESTORED, QueueOptions.DEFAULT.with(QueueOption.FAIR_BY, "header:id"));
        long controlIndex =
                Harness.only(h.tick(1), Effect.LanesWanted.class).get(0).controlIndex();
        h.apply(new SortLanesCommand(RESTORED, controlIndex, 1, List.of(7)).forGroup(Harness.TENANT, Harness.GROUP));
        transactAndForward(h);
        h.tick(UsagePage.HOUR_MS);
        h.apply(UsageBookTest.forgetFirstHour(h, 0));
        h.apply(
                new StateHashCommand(StateHashCommand.FORM, 0, 0).forShard(),
                new DeleteGroupCommand(h.nextControlIndex()).forGroup(Harness.TENANT, Harness.GROUP));
        h.tick(1);
        return h.log.values();
    }

    private void add(Collection<ByteBuffer> entries, int snapshotEvery) {
        List<Step> steps = new ArrayList<>();
        ShardMachine machine = new ShardMachine(MachineLimits.DEFAULT, pagesOf(List.copyOf(entries)::get));
        entries.forEach(entry -> steps.add(step(machine, entry, snapshotEvery)));
        logs.add(steps);
    }

    /** @param entries by their position, which is one less than their log index */
    static IndexPages.Source pagesOf(IntFunction<ByteBuffer> entries) {
        return TestConsolidator.source(index -> entries.apply((int) index - 1).duplicate());
    }

    private Step step(ShardMachine machine, ByteBuffer entry, int snapshotEvery) {
        int effectsCrc = crc(apply(machine, entry));
        boolean snapshot = machine.appliedIndex() % snapshotEvery == 0;
        return new Step(
                entry,
                machine.stateHash(),
                effectsCrc,
                snapshot ? Harness.join(machine.capture()) : ByteBuffer.allocate(0));
    }

    /** Applies the next entry, and returns its effects as text, one on each line. */
    String apply(ShardMachine machine, ByteBuffer entry) {
        StringBuilder effects = new StringBuilder();
        machine.apply(
                machine.appliedIndex() + 1,
                entry.duplicate(),
                (group, origin, effect) -> effects.append(group + " " + origin + " " + text(effect) + "\n"));
        return effects.toString();
    }

    private String text(@Nullable Object value) {
        if (value instanceof List<?> list) {
            return list.stream().map(this::text).toList().toString();
        }
        if (!(value instanceof Record)) {
            return String.valueOf(value);
        }
        Class<?> type = value.getClass();
        String names = fields.computeIfAbsent(
                // Two effects have the simple name Settled.
                type == ShardEvent.Settled.class ? "ShardEvent.Settled" : type.getSimpleName(),
                name -> Stream.of(type.getRecordComponents())
                        .map(RecordComponent::getName)
                        .collect(Collectors.joining(",")));
        List<String> parts = new ArrayList<>();
        for (String name : names.split(",", -1)) {
            try {
                parts.add(name + "=" + text(type.getMethod(name).invoke(value)));
            } catch (ReflectiveOperationException e) {
                throw new AssertionError(type + " has lost its accessor " + name, e);
            }
        }
        return type.getSimpleName() + parts;
    }

    static int crc(String text) {
        CRC32 crc = new CRC32();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return (int) crc.getValue();
    }

    /** Refuses to overwrite a file. */
    void write(Path file) throws IOException {
        try (DataOutputStream out = new DataOutputStream(
                new GZIPOutputStream(Files.newOutputStream(file, StandardOpenOption.CREATE_NEW)))) {
            out.writeInt(fields.size());
            for (Map.Entry<String, String> type : fields.entrySet()) {
                out.writeUTF(type.getKey());
                out.writeUTF(type.getValue());
            }
            out.writeInt(logs.size());
            for (List<Step> log : logs) {
                out.writeInt(log.size());
                for (Step step : log) {
                    write(out, step.entry);
                    out.writeLong(step.stateHash);
                    out.writeInt(step.effectsCrc);
                    write(out, step.snapshot);
                }
            }
        }
    }

    private static void write(DataOutputStream out, ByteBuffer buffer) throws IOException {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    static RecordedLogs read(Path file) throws IOException {
        RecordedLogs recorded = new RecordedLogs(new TreeMap<>(), new ArrayList<>());
        try (DataInputStream in =
                new DataInputStream(new BufferedInputStream(new GZIPInputStream(Files.newInputStream(file))))) {
            for (int types = in.readInt(); types > 0; types--) {
                recorded.fields.put(in.readUTF(), in.readUTF());
            }
            for (int logs = in.readInt(); logs > 0; logs--) {
                List<Step> log = new ArrayList<>();
                for (int steps = in.readInt(); steps > 0; steps--) {
                    log.add(new Step(bytes(in), in.readLong(), in.readInt(), bytes(in)));
                }
                recorded.logs.add(log);
            }
        }
        return recorded;
    }

    private static ByteBuffer bytes(DataInputStream in) throws IOException {
        return ByteBuffer.wrap(in.readNBytes(in.readInt()));
    }

    /** Leaves one message in an outbox. */
    private static void transactAndForward(Harness h) {
        ByteBuffer two = Messages.encode(Harness.plain(1, 2));
        List<PublishCommand.Section> sections = List.of(new PublishCommand.Section(900, 2, two.remaining(), 0));
        h.apply(new PublishCommand(
                        h.openProducer(90),
                        1,
                        true,
                        sections,
                        List.of(),
                        two,
                        new TransactionParts(List.of(9L), List.of()))
                .from(Harness.TENANT, Harness.GROUP, Harness.ORIGIN, 90));
        long position = h.machine
                .outboxes()
                .head(h.machine.outboxes().toForward().get(0), 1)
                .firstPosition();
        h.apply(
                new ForwardedCommand(900, position + 1).forGroup(Harness.TENANT, Harness.GROUP),
                new ForwardCommand(RESTORED, 9, 5, 2, two).forGroup(Harness.TENANT, Harness.GROUP));
    }
}
