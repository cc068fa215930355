package io.sluice.cli.messages;

import io.sluice.cli.options.Durations;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.NumberText;
import io.sluice.cli.terminal.Printer;
import io.sluice.client.Publisher;
import io.sluice.protocol.Deferral;
import io.sluice.protocol.Message;
import io.sluice.protocol.ScheduleOutcome;
import io.sluice.protocol.Times;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which {@code sluice publish} schedules its messages. */
final class ScheduleOptions {
    /** So that the ids of two runs differ. */
    private final String prefix = Long.toHexString(ThreadLocalRandom.current().nextLong());

    @Option(
            names = "--schedule-after",
            paramLabel = "DURATION",
            description = "schedule each message: it enters the queue after this time, such as 90s or 2h, and can be"
                    + " cancelled until then")
    private @Nullable String after;

    @Option(
            names = "--schedule-at",
            paramLabel = "TIME",
            description = "schedule each message for a time, such as 2030-01-31T08:00:00Z or the output of `date`")
    private @Nullable String at;

    @Option(
            names = "--id",
            paramLabel = "ID",
            description = "the id of a single scheduled message, for `sluice scheduled cancel` (default: generated)")
    private @Nullable String id;

    @Option(names = "--replace", description = "take the place of a message that waits under --id, if there is one")
    private boolean replace;

    private volatile @Nullable ScheduleOutcome outcome;

    /** Written only by the reader of the input. */
    private volatile long firstNumber;

    private volatile long lastNumber;
    private volatile long lastTakenMs;

    boolean isSet() {
        return after != null || at != null;
    }

    /** @throws CliException if the options are wrong, or do not fit so many arguments */
    void check(int messageCount) {
        if (after != null && at != null) {
            throw CliException.usage("--schedule-after, --schedule-at: give only one of them");
        } else if (id != null && !isSet()) {
            throw CliException.usage("--id: needs --schedule-after or --schedule-at");
        } else if (replace && id == null) {
            throw CliException.usage("--replace: needs --id");
        } else if (id != null && messageCount > 1) {
            throw CliException.usage(oneMessageOnly());
        }
        String problem = isSet() ? deferral(id == null ? prefix : id).problem() : null;
        if (problem != null) {
            throw CliException.usage("cannot schedule: " + problem);
        }
    }

    private static String oneMessageOnly() {
        return "--id: names a single message; leave it out to schedule several";
    }

    /**
     * @param number of the message in the input
     * @throws CliException for a second message under {@code --id}
     */
    Deferral forMessage(long number) {
        if (firstNumber == 0) {
            firstNumber = number;
        } else if (id != null) {
            throw new CliException(oneMessageOnly());
        }
        lastNumber = number;
        lastTakenMs = System.currentTimeMillis();
        return deferral(idOf(number));
    }

    /** Schedules a message of {@link #forMessage}. */
    CompletableFuture<?> send(Publisher publisher, String queue, Message message, Deferral deferral) {
        return replace
                ? publisher.replace(queue, message, deferral).thenAccept(result -> outcome = result)
                : publisher.defer(queue, message, deferral);
    }

    private String idOf(long number) {
        return id == null ? prefix + "-" + number : id;
    }

    private Deferral deferral(String name) {
        if (after != null) {
            return Deferral.afterDelay(name, Durations.toMs("--schedule-after", after));
        }
        try {
            return Deferral.atTime(name, Times.parseMs(String.valueOf(at)));
        } catch (DateTimeException e) {
            throw CliException.usage("--schedule-at: " + e.getMessage());
        }
    }

    /** Names the due time of the last message. The end of a delay is an estimate, by this machine's clock. */
    String describeDue() {
        Deferral deferral = deferral(prefix);
        long dueMs = deferral.dueMs(lastTakenMs);
        long leftMs = dueMs - System.currentTimeMillis();
        if (after != null) {
            return "due after " + NumberText.duration(deferral.timeMs()) + ", at about "
                    + Instant.ofEpochMilli(dueMs).truncatedTo(ChronoUnit.SECONDS);
        }
        return "due at " + Instant.ofEpochMilli(dueMs)
                + (leftMs > 0 ? ", in " + NumberText.duration(leftMs) : ", which has passed, so at once");
    }

    /** A message may be stored under its id even if its confirm has not arrived. */
    boolean hasGivenIds() {
        return lastNumber > 0;
    }

    /** Names the ids that were given out. */
    String describeIds() {
        return id != null || firstNumber == lastNumber
                ? "the id is " + Printer.plain(idOf(firstNumber)) + describeOutcome()
                : "the ids are " + idOf(firstNumber) + " to " + idOf(lastNumber);
    }

    private String describeOutcome() {
        return outcome == ScheduleOutcome.REPLACED
                ? ", and it has replaced a waiting message"
                : outcome == ScheduleOutcome.SCHEDULED ? ", and no message waited under it" : "";
    }
}
