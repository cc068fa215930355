package io.sluice.queuegroups.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatVersion;
import io.sluice.queuegroups.api.CommandType;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.machine.RecordedLogs.Step;
import io.sluice.queuegroups.machine.context.MachineLimits;
import io.sluice.queuegroups.machine.entry.ShardEntry;
import io.sluice.queuegroups.machine.entry.ShardEntryWriter;
import io.sluice.queuegroups.machine.store.IndexPages;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This machine replays logs of earlier releases exactly as their machines did. If a test here fails, put the change of
 * behaviour or state behind the newest format version. Never record a release's logs again.
 */
class ReleasedMachineTest {
    private static final long[] SEEDS = {2, 3, 4, 5};
    /** Offset of the number of commands in an entry's header. */
    private static final int COUNT_AT = 10;

    record Release(String kind, int format, String sha256) {
        RecordedLogs read() throws IOException {
            assertThat(file(kind, format)).hasDigest("SHA-256", sha256);
            return RecordedLogs.read(file(kind, format));
        }
    }

    static List<Release> releases() {
        return List.of(
                new Release("machine", 1, "9b556f7eb4d59a5b6cd37020dffdb6aa1db28751ecf3e3bd42bd4792eca07956"),
                new Release("machine", 2, "2c84fb2e1325aa79ef878bfd9215a639798fca195c55f4e8629208e93b40dacf"),
                new Release("machine", 3, "8e961c218a5ff28ab7d2304de44dfee09a6ac0075184f5ee49bf762d513e8e3a"),
                new Release("machine", 4, "7da19d9949b4fda098afa1d589a29a4ec47f20566259ac27b6aaf106e3553aa4"),
                new Release("machine", 5, "c2668e470385ee920ce0012d950339341293ccfd2562f4471ec823736056694a"),
                new Release("machine", 6, "b6b692c9ea444cba60556fc6aee994c4d4abe2b45643d983b9a776d3bf1a48e9"));
    }

    static List<Release> scenarios() {
        return List.of(
                new Release("scenarios", 3, "d7d5382d1fe1dabe7631f161a5530e2465d8ee6d9b8cb5dcf887631e66aa19f7"),
                new Release("scenarios", 4, "579e9b263f6c65ee9a2129ba26fd4e2600424e106c61e841a16591e469fb6fa1"),
                new Release("scenarios", 5, "b46ff74399274b2a3822fdb89ed19a8042cc0a47c8fc6738f881d4213519fb55"),
                new Release("scenarios", 6, "0bef82c53425478fb2e98dd761ea486df46d1b4994be4c502b4b4da5b6832058"));
    }

    private static Path file(String kind, int format) {
        return Path.of("src/test/resources/releases/" + kind + "-" + format + ".gz");
    }

    @Test
    @EnabledIfSystemProperty(named = "sluice.release", matches = "\\d+", disabledReason = "records only when asked")
    void recordsTheLogsOfThisRelease() throws IOException {
        RecordedLogs.record(SEEDS).withEveryCommand().write(file("machine", Integer.getInteger("sluice.release")));
    }

    @Test
    @EnabledIfSystemProperty(named = "sluice.release", matches = "\\d+", disabledReason = "records only when asked")
    void recordsTheScenariosOfThisRelease() throws IOException {
        RecordedLogs.recordScenarios().write(file("scenarios", Integer.getInteger("sluice.release")));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void theLogsHoldEveryCommandOfTheirRelease(Release release) throws IOException {
        assertThat(release.read().commandTypes())
                .containsAll(Stream.of(CommandType.values())
                        .filter(type -> type.supports(release.format()))
                        .toList());
    }

    @ParameterizedTest
    @MethodSource({"releases", "scenarios"})
    void replaysToTheSameStatesAndEffectsFromTheStartAndFromEachSnapshot(Release release) throws IOException {
        RecordedLogs recorded = release.read();
        for (List<Step> log : recorded.logs()) {
            replay(recorded, log, new ShardMachine(MachineLimits.DEFAULT, pagesOf(log)));
            for (Step step : snapshots(log)) {
                ShardMachine restored = ShardMachine.restore(step.snapshot().duplicate(), pagesOf(log));
                restored.verify();
                assertThat(restored.stateHash()).isEqualTo(step.stateHash());
                replay(recorded, log, restored);
            }
        }
    }

    private static IndexPages.Source pagesOf(List<Step> log) {
        return RecordedLogs.pagesOf(position -> log.get(position).entry());
    }

    private static List<Step> snapshots(List<Step> log) {
        return log.stream().filter(step -> step.snapshot().hasRemaining()).toList();
    }

    private static List<Step> rest(List<Step> log, ShardMachine machine) {
        return log.subList((int) machine.appliedIndex(), log.size());
    }

    private static void replay(RecordedLogs recorded, List<Step> log, ShardMachine machine) {
        int number = recorded.logs().indexOf(log);
        for (Step step : rest(log, machine)) {
            String effects = recorded.apply(machine, step.entry());
            String place = "log " + number + ", entry " + machine.appliedIndex();
            assertThat(RecordedLogs.crc(effects))
                    .as("effects of %s, which now are%n%s", place, effects)
                    .isEqualTo(step.effectsCrc());
            assertThat(machine.stateHash()).as("state after %s", place).isEqualTo(step.stateHash());
            if (step.snapshot().hasRemaining()) {
                assertThat(Harness.join(machine.capture()))
                        .as("snapshot after %s", place)
                        .isEqualTo(step.snapshot());
            }
        }
    }

    @ParameterizedTest
    @MethodSource({"releases", "scenarios"})
    void theirStateWorksAfterTheVersionIsRaised(Release release) throws IOException {
        RecordedLogs recorded = release.read();
        for (List<Step> log : recorded.logs()) {
            for (Step from : snapshots(log)) {
                ShardMachine machine = ShardMachine.restore(from.snapshot().duplicate(), pagesOf(log));
                List<Step> rest = rest(log, machine);
                if (rest.isEmpty()) {
                    continue;
                }
                recorded.apply(machine, withRaise(rest.get(0).entry()));
                assertThat(machine.machineVersion()).isEqualTo(FormatVersion.NEWEST);
                ShardMachine restarted = ShardMachine.restore(Harness.join(machine.capture()), pagesOf(log));
                for (Step step : rest(log, machine)) {
                    assertThat(recorded.apply(restarted, step.entry()))
                            .isEqualTo(recorded.apply(machine, step.entry()));
                    assertThat(machine.groups().quarantineCause(Simulation.GROUP))
                            .isNull();
                    machine.verify();
                }
                assertThat(restarted.stateHash()).isEqualTo(machine.stateHash());
            }
        }
    }

    /** An entry of its own would shift the log indexes that later commands name. */
    private static ByteBuffer withRaise(ByteBuffer entry) {
        ShardEntryWriter writer = new ShardEntryWriter(ByteBuffer.allocate(1_000));
        writer.tryAdd(new RaiseVersionCommand(FormatVersion.NEWEST).forShard());
        ByteBuffer raise = writer.finish(0).position(ShardEntry.HEADER_BYTES);
        ByteBuffer both = ByteBuffer.allocate(entry.remaining() + raise.remaining());
        // An encrypted entry has a trailer behind its commands.
        int commandsEnd = ShardEntry.HEADER_BYTES;
        for (int left = entry.getInt(COUNT_AT); left > 0; left--) {
            commandsEnd += Integer.BYTES + entry.getInt(commandsEnd);
        }
        return both.put(entry.slice(0, commandsEnd))
                .put(raise)
                .put(entry.duplicate().position(commandsEnd))
                .putInt(COUNT_AT, entry.getInt(COUNT_AT) + 1)
                .flip();
    }
}
