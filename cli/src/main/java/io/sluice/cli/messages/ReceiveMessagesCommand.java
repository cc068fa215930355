package io.sluice.cli.messages;

import io.sluice.cli.access.TenantConnection;
import io.sluice.cli.options.Addresses;
import io.sluice.cli.options.Durations;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.StandardOutput;
import io.sluice.client.ReceivedMessage;
import io.sluice.client.Receiver;
import io.sluice.client.SluiceClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Takes some messages and ends; what it does not ack can be settled later by receipt. */
@Command(
        name = "receive",
        description = {
            "Receive messages from a queue, and exit.",
            "The command prints each message as one line of JSON, with a receipt for `sluice settle`. A message that"
                    + " is not settled before its lease expires is requeued, which counts as a failure.",
            "With --ack, the command prints the plain bodies, and acks the messages after it has printed all of them."
        })
public final class ReceiveMessagesCommand implements Callable<Integer> {
    private static final int MOST_AT_ONCE = 1_000;

    @Mixin
    private TenantConnection connection;

    @Parameters(index = "0", paramLabel = "GROUP/QUEUE")
    private String address;

    @Option(
            names = {"-n", "--count"},
            defaultValue = "1",
            description = "maximum number of messages (default: ${DEFAULT-VALUE})")
    private int count;

    @Option(
            names = "--wait",
            defaultValue = "0",
            paramLabel = "TIME",
            description = "how long to wait for the first message, for example 20s")
    private String wait;

    @Option(
            names = "--lease",
            defaultValue = "30s",
            paramLabel = "TIME",
            description = "how long the messages are reserved (the visibility timeout), at most 12h (default:"
                    + " ${DEFAULT-VALUE})")
    private String lease;

    @Option(
            names = "--subscription",
            defaultValue = "",
            paramLabel = "NAME",
            description = "a durable subscription; it is created if --filter, --where, --start or --expire-after is"
                    + " given")
    private String subscription;

    @Mixin
    private SubscriptionArguments wanted;

    @Option(names = "--ack", description = "ack the messages after printing them")
    private boolean ack;

    @Option(names = "--json", description = "print JSON even with --ack")
    private boolean json;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        address = Addresses.mapped(address);
        long waitMs = Durations.toMs("--wait", wait);
        long leaseMs = Durations.toMs("--lease", lease);
        if (count < 1 || leaseMs < 1 || leaseMs > Integer.MAX_VALUE) {
            throw new ParameterException(
                    spec.commandLine(), "--count and --lease: must be above 0, and --lease 12h or less");
        }
        StandardOutput out = new StandardOutput();
        try (SluiceClient client =
                connection.connect(new ConnectionNotes(spec.commandLine().getErr()))) {
            Receiver receiver = client.receiver(address).withLeaseMs((int) leaseMs);
            List<ReceivedMessage> taken = take(receiver.with(wanted.spec(subscription)), waitMs);
            for (ReceivedMessage message : taken) {
                byte[] text = ack && !json ? message.body() : JsonMessages.write(message);
                out.write(out.kind().line(text));
            }
            if (ack) {
                ackAll(taken);
            }
        }
        return 0;
    }

    private List<ReceivedMessage> take(Receiver receiver, long waitMs) {
        List<ReceivedMessage> taken = new ArrayList<>();
        List<ReceivedMessage> next = receiver.receive(Math.min(count, MOST_AT_ONCE), waitMs);
        while (!next.isEmpty()) {
            taken.addAll(next);
            next = taken.size() == count
                    ? List.of()
                    : receiver.receive(Math.min(count - taken.size(), MOST_AT_ONCE), 0);
        }
        return taken;
    }

    private void ackAll(List<ReceivedMessage> taken) {
        List<CompletableFuture<Boolean>> acks =
                taken.stream().map(message -> message.receipt().ack()).toList();
        long late = acks.stream().filter(acked -> !acked.join()).count();
        if (late > 0) {
            throw new CliException("the lease of " + late
                    + " messages expired before they were acked, so they are redelivered: give a longer --lease");
        }
    }
}
