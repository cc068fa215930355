package io.sluice.cli.messages;

import io.sluice.cli.access.TenantConnection;
import io.sluice.cli.options.Addresses;
import io.sluice.cli.options.Durations;
import io.sluice.cli.terminal.InputLines;
import io.sluice.cli.terminal.NumberText;
import io.sluice.cli.terminal.ProgressLine;
import io.sluice.cli.terminal.StandardOutput;
import io.sluice.client.ClientListener.Throttle;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.SluiceClient;
import io.sluice.client.Transaction;
import io.sluice.protocol.Message;
import io.sluice.protocol.frame.OpenProducer;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Publishes messages from the arguments, or one a line from standard input; done when each is confirmed. */
@Command(
        name = "publish",
        description = {
            "Publish the arguments as messages, or else each line of standard input.",
            "The command stops at the first rejected message, or on Ctrl-C. It then reports which messages are stored,"
                    + " and how to continue."
        })
public final class PublishMessagesCommand implements Callable<Integer> {
    private static final int TICK_MS = 100;
    private static final int SIGNAL_GRACE_MS = 10_000;
    /** Much of the input is read ahead, so that it can be said how much is left. */
    private static final PublisherOptions OPTIONS = PublisherOptions.DEFAULT.withWindow(1 << 18, 32 << 20);

    @Mixin
    private TenantConnection connection;

    @Parameters(index = "0", paramLabel = "GROUP/QUEUE")
    private String address;

    @Parameters(
            index = "1..*",
            paramLabel = "MESSAGE",
            description = "a message body; put -- before a body that starts with a dash")
    private List<String> messages = List.of();

    @Option(
            names = "--json",
            description = "each message is a JSON object as `consume --json` prints it: body or bodyBase64, and"
                    + " optionally key, headers, ttlMs, delayMs and priority")
    private boolean json;

    @Option(names = "--skip", defaultValue = "0", paramLabel = "N", description = "skip the first N messages")
    private long skip;

    @Option(names = "--message-key", defaultValue = "", description = "message key of each message")
    private String messageKey;

    @Option(names = "--header", paramLabel = "NAME=VALUE", description = "a header of each message")
    private Map<String, String> headers = new LinkedHashMap<>();

    @Option(
            names = "--ttl-ms",
            converter = Durations.Millis.class,
            defaultValue = "0",
            description = "time to live (TTL) of each message")
    private long ttlMs;

    @Option(
            names = "--delay-ms",
            converter = Durations.Millis.class,
            description = "delay before the first delivery (default: the queue's delay)")
    private @Nullable Long delayMs;

    @Option(
            names = "--ack",
            paramLabel = "RECEIPT",
            description = "ack a message from `sluice receive` in the same transaction, so that the ack and all"
                    + " publishes succeed or fail together; can be repeated")
    private List<String> receipts = List.of();

    @Option(names = "--mandatory", description = "fail if a message matches no subscription of the topic")
    private boolean mandatory;

    @Option(
            names = "--ack-group",
            paramLabel = "GROUP",
            description = "queue group of the messages that --ack names; needed if that group is in another shard")
    private @Nullable String ackGroup;

    @Mixin
    private ScheduleOptions schedule;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException, IOException {
        address = Addresses.mapped(address);
        String[] parts = Addresses.split(address);
        checkOptions();
        PrintWriter err = spec.commandLine().getErr();
        ConnectionNotes notes = new ConnectionNotes(err);
        CountDownLatch ended = new CountDownLatch(1);
        try (SluiceClient client = connection.connect(notes);
                Publisher publisher = ackGroup != null
                        ? committer(client, ackGroup)
                        : client.publisher(parts[0], OPTIONS.withMandatory(mandatory))) {
            if (messages.isEmpty() && StandardOutput.kindOf(Path.of("/dev/fd/0")) == StandardOutput.Kind.TERMINAL) {
                err.println("publishing each line that you type; Ctrl-D ends");
                err.flush();
            }
            if (!receipts.isEmpty()) {
                return publishAndAck(client, publisher.transaction(), ackGroup == null ? parts[1] : address);
            }
            PublishRun publishing = new PublishRun(client, publisher, parts[1], skip, schedule);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> interrupt(publishing, ended)));
            publishing.start(new Input());
            return finish(publishing, notes, new ProgressLine(err));
        } finally {
            ended.countDown();
        }
    }

    private void checkOptions() {
        if (skip < 0 || ttlMs < 0 || delayMs != null && delayMs < 0) {
            throw new ParameterException(spec.commandLine(), "--skip, --ttl-ms, --delay-ms: must be 0 or more");
        } else if (ackGroup != null && receipts.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "--ack-group: needs --ack");
        } else if (schedule.isSet() && (mandatory || !receipts.isEmpty())) {
            throw new ParameterException(spec.commandLine(), "--ack, --mandatory: not possible for scheduled messages");
        }
        schedule.check(messages.size());
    }

    /** Under this name, the permission to consume in the group is enough. */
    private Publisher committer(SluiceClient client, String group) {
        return client.publisher(
                group,
                OPTIONS.withMandatory(mandatory).withProducerName(OpenProducer.TRANSACTION_PREFIX + UUID.randomUUID()));
    }

    private int publishAndAck(SluiceClient client, Transaction transaction, String queue) throws IOException {
        receipts.forEach(receipt -> transaction.ack(SettleMessagesCommand.receipt(client, receipt)));
        Input input = new Input();
        for (Message message = input.next(); message != null; message = input.next()) {
            transaction.publish(queue, message);
        }
        transaction.commit().join();
        return 0;
    }

    /** Ctrl-C: the virtual machine ends as soon as this returns. */
    private static void interrupt(PublishRun publishing, CountDownLatch ended) {
        if (ended.getCount() > 0) {
            publishing.stop("interrupted");
            try {
                var unused = ended.await(SIGNAL_GRACE_MS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private int finish(PublishRun publishing, ConnectionNotes notes, ProgressLine progress)
            throws InterruptedException {
        while (!publishing.awaitEnd(TICK_MS)) {
            Throttle throttle = notes.throttle();
            if (throttle != null) {
                progress.heldUpBy(throttle.limit() + throttle.perSecond());
            }
            progress.update(() -> publishing.progress(throttle), throttle != null);
        }
        if (publishing.problem() != null) {
            String ids = schedule.hasGivenIds() ? "; " + schedule.describeIds() : "";
            progress.end("sluice: " + publishing.describeStop() + ids);
            return 1;
        }
        long stored = publishing.storedCount();
        progress.end(
                stored == 0
                        ? "nothing was published: the input has no messages"
                        : schedule.isSet()
                                ? "scheduled " + NumberText.count(stored) + ", each on disk; " + schedule.describeIds()
                                        + "; " + schedule.describeDue()
                                : "published " + NumberText.count(stored) + ", each on disk");
        return 0;
    }

    /** The arguments, or standard input. */
    private final class Input implements PublishRun.Source {
        private final Iterator<String> arguments = messages.iterator();
        private final InputLines lines = new InputLines(System.in);
        private final Message template = Message.of("")
                .withKey(messageKey)
                .withHeaders(headers)
                .withTtlMs(ttlMs)
                .withDelayMs(delayMs == null ? Message.QUEUE_DELAY : delayMs);
        private long number;

        @Override
        public @Nullable Message next() throws IOException {
            byte[] line = nextLine();
            while (line != null && number <= skip) {
                line = nextLine();
            }
            return line == null ? null : json ? JsonMessages.read(line, template) : JsonMessages.body(template, line);
        }

        private byte @Nullable [] nextLine() throws IOException {
            number++;
            if (messages.isEmpty()) {
                return json ? lines.nextWithText() : lines.next();
            }
            return arguments.hasNext() ? arguments.next().getBytes(StandardCharsets.UTF_8) : null;
        }

        @Override
        public long number() {
            return number;
        }
    }
}
