package io.sluice.cli.messages;

import io.sluice.cli.access.TenantConnection;
import io.sluice.cli.options.Addresses;
import io.sluice.cli.options.Durations;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.FailureText;
import io.sluice.cli.terminal.NumberText;
import io.sluice.cli.terminal.PrintedMessages;
import io.sluice.cli.terminal.ProgressLine;
import io.sluice.cli.terminal.StandardOutput;
import io.sluice.client.Consumer;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.DamagedBodyException;
import io.sluice.client.Delivery;
import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.protocol.ErrorCode;
import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints messages, one a line. Acks those that the reader of the output has taken; the others go back to the queue. */
@Command(
        name = "consume",
        description = {
            "Print messages to standard output, one per line.",
            "On a terminal, each message is acked after it is printed. In a pipe or a file, a message is acked after"
                    + " 64 KiB of further output, or when the command finishes by itself. The limits of the tenant or"
                    + " the node may allow less than 64 KiB of unacked messages. In that case, the older half is acked"
                    + " once the reading program has read all of them. Messages that the reading program has not read"
                    + " are requeued. To take exactly three messages, use --count 3, not `| head -3`.",
            "If a message's body cannot be decompressed, the command reports and nacks the message. The exit code is"
                    + " then 1."
        })
public final class ConsumeCommand implements Callable<Integer> {
    /** The least time that the first message gets: it may have to be read from disk. */
    private static final long FIRST_MS = 1_000;

    private static final int POLL_MS = 50;
    private static final long LOOK_EVERY_NS = 1_000_000_000;
    private static final int ORDERLY_END_MS = 1_000;
    /** No reader blocks a file, and its last messages are still to be acked. */
    private static final int FILE_END_MS = 10_000;
    /** Until a message that cannot be printed comes again. */
    private static final int RETRY_MS = 1_000;

    @Mixin
    private TenantConnection connection;

    @Parameters(index = "0", paramLabel = "GROUP/QUEUE")
    private String address;

    @Option(
            names = {"-n", "--count"},
            defaultValue = "0",
            description = "exit after this many messages, for example --count 3; 0 for no limit")
    private long count;

    @Option(
            names = "--idle-ms",
            converter = Durations.Millis.class,
            defaultValue = "0",
            description = "exit when no message has arrived for this long; 0 waits until the command is interrupted")
    private long idleMs;

    @Option(
            names = "--prefetch",
            defaultValue = "10000",
            description = "maximum number of unacked messages; the tenant's quota may lower it (default:"
                    + " ${DEFAULT-VALUE})")
    private int prefetch;

    @Option(
            names = "--subscription",
            paramLabel = "NAME",
            defaultValue = "",
            description = "in a topic, share this subscription with its other consumers; without this option, you"
                    + " receive all new messages")
    private String subscription;

    @Mixin
    private SubscriptionArguments wanted;

    @Option(names = "--exclusive", description = "be the only consumer of the subscription, or fail")
    private boolean exclusive;

    @Option(
            names = "--priority",
            defaultValue = "0",
            description = "get messages only while no consumer with a higher priority can take them (default: 0)")
    private int priority;

    @Option(
            names = "--durable",
            description = "in a topic, keep messages for the subscription even while it has no consumer")
    private boolean durable;

    @Option(
            names = "--json",
            description = "print each message as JSON with its message key and headers, in the format of `publish"
                    + " --json`")
    private boolean json;

    @Spec
    private CommandSpec spec;

    /** Filled by the client's thread and emptied by the command's. Only the latter may block on the output. */
    private final BlockingQueue<Delivery> inbox = new LinkedBlockingQueue<>();

    private final StandardOutput out = new StandardOutput();
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean interrupted;
    private volatile boolean wasActive;
    private boolean failed;
    private long printedCount;

    private enum End {
        /** Counted or idle: the reader gets all that was written. */
        DONE,
        INTERRUPTED,
        READER_GONE
    }

    @Override
    public Integer call() throws InterruptedException {
        address = Addresses.mapped(address);
        checkOptions();
        ProgressLine progress = new ProgressLine(spec.commandLine().getErr());
        try (SluiceClient client = connection.connect(
                        new ConnectionNotes(spec.commandLine().getErr()));
                Consumer consumer = subscribe(client, prefetch())) {
            Thread onSignal = new Thread(() -> interrupt(consumer));
            Runtime.getRuntime().addShutdownHook(onSignal);
            PrintedMessages printed = new PrintedMessages(out, window(consumer));
            End end = printAll(consumer, printed, progress);
            if (end == End.DONE || (end == End.INTERRUPTED && out.kind() != StandardOutput.Kind.PIPE)) {
                printed.ackAll();
                if (out.kind() != StandardOutput.Kind.TERMINAL) {
                    progress.end("consumed " + NumberText.count(printedCount));
                }
            }
            if (end == End.READER_GONE) {
                spec.commandLine()
                        .getErr()
                        .println("sluice: the output was closed; the messages that were not read are"
                                + " requeued (to take three messages: --count 3)");
            }
        } finally {
            ended.countDown();
        }
        return failed ? 1 : 0;
    }

    private void checkOptions() {
        if (count < 0 || idleMs < 0 || prefetch < 1) {
            String problem = count < 0
                    ? "--count: must be 0 (no end) or more, is " + count
                    : idleMs < 0
                            ? "--idle-ms: must be 0 (wait until interrupted) or more, is " + idleMs
                            : "--prefetch: must be 1 or more, is " + prefetch;
            throw new ParameterException(spec.commandLine(), problem);
        }
    }

    /** Never fetches more than is to be printed; in a pipe one at a time, to notice when the reader is gone. */
    private int prefetch() {
        int least = out.kind() == StandardOutput.Kind.TERMINAL ? 1 : 2;
        int wanted = Math.max(least, prefetch);
        return count > 0 ? (int) Math.min(count, wanted) : wanted;
    }

    private Consumer subscribe(SluiceClient client, int prefetchCount) {
        try {
            ConsumerOptions options = ConsumerOptions.DEFAULT
                    .withPrefetch(prefetchCount, 0)
                    .with(wanted.spec(subscription))
                    .withExclusive(exclusive)
                    .withPriority(priority)
                    .withDurable(durable);
            Consumer consumer = client.consumer(address, options, inbox::add);
            consumer.whenActiveChanges(active -> {
                if (!active && !wasActive) {
                    spec.commandLine().getErr().println("standing by: another consumer of the subscription is active");
                    spec.commandLine().getErr().flush();
                }
                wasActive |= active;
            });
            return consumer;
        } catch (SluiceException e) {
            if (e.code() == ErrorCode.QUOTA_EXCEEDED && prefetchCount > 1) {
                return subscribe(client, prefetchCount / 2);
            }
            throw e;
        }
    }

    /** On Ctrl-C. Closes the consumer itself if the command is blocked on a pipe without a reader. */
    private void interrupt(Consumer consumer) {
        interrupted = true;
        int waitMs = out.kind() == StandardOutput.Kind.FILE ? FILE_END_MS : ORDERLY_END_MS;
        try {
            if (!ended.await(waitMs, TimeUnit.MILLISECONDS)) {
                consumer.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static PrintedMessages.Window window(Consumer consumer) {
        return new PrintedMessages.Window() {
            @Override
            public int count() {
                return consumer.grantedCount();
            }

            @Override
            public long bytes() {
                return consumer.grantedBytes();
            }
        };
    }

    private End printAll(Consumer consumer, PrintedMessages printed, ProgressLine progress)
            throws InterruptedException {
        long lastNs = System.nanoTime();
        long lookedNs = lastNs;
        while (count == 0 || printedCount < count) {
            Delivery delivery = inbox.poll(POLL_MS, TimeUnit.MILLISECONDS);
            long nowNs = System.nanoTime();
            if (interrupted) {
                return End.INTERRUPTED;
            } else if (delivery != null) {
                byte[] body = read(delivery);
                if (body != null) {
                    lastNs = nowNs;
                    printedCount++;
                    if (!print(delivery, body, printed)) {
                        return End.READER_GONE;
                    }
                }
                if (out.kind() != StandardOutput.Kind.TERMINAL) {
                    progress.update(() -> "consumed " + NumberText.count(printedCount), false);
                }
            } else if (consumer.ordersByKey() && printed.holdsAny()) {
                // The rest of the queue may wait for these acks.
                if (!printed.ackAllIfRead()) {
                    return End.READER_GONE;
                }
                lastNs = System.nanoTime();
            } else if (isIdle(nowNs - lastNs)) {
                return End.DONE;
            } else if (nowNs - lookedNs > LOOK_EVERY_NS) {
                lookedNs = nowNs;
                if (out.isAbandoned()) {
                    return End.READER_GONE;
                }
            }
            if (consumer.ended().isDone()) {
                failure(consumer);
            }
        }
        return End.DONE;
    }

    /** What is to be printed, or null where the message was returned as failed. */
    private byte @Nullable [] read(Delivery delivery) {
        try {
            return json ? JsonMessages.write(delivery) : delivery.body();
        } catch (DamagedBodyException e) {
            failed = true;
            delivery.nack(true, RETRY_MS, delivery.reasonOf(e));
            spec.commandLine()
                    .getErr()
                    .println("sluice: a message of " + address + " was nacked (delivery " + delivery.deliveryCount()
                            + "): " + e.getMessage());
            return null;
        }
    }

    private boolean isIdle(long silentNs) {
        long mostMs = printedCount == 0 ? Math.max(FIRST_MS, idleMs) : idleMs;
        return idleMs > 0 && silentNs > TimeUnit.MILLISECONDS.toNanos(mostMs);
    }

    /** Answers whether the reader is still there. */
    private boolean print(Delivery delivery, byte[] body, PrintedMessages printed) throws InterruptedException {
        try {
            printed.print(delivery.sizeBytes(), out.kind().line(body), delivery::ack);
            return true;
        } catch (IOException e) {
            if (out.kind() == StandardOutput.Kind.PIPE) {
                return false;
            }
            throw new CliException("cannot write the output: " + e.getMessage());
        }
    }

    private static void failure(Consumer consumer) throws InterruptedException {
        try {
            consumer.ended().get();
        } catch (ExecutionException e) {
            throw new CliException("the consumer was closed: " + FailureText.describe(e));
        }
    }
}
