package io.sluice.cli.messages;

import io.sluice.cli.access.TenantConnection;
import io.sluice.cli.options.Durations;
import io.sluice.cli.terminal.CliException;
import io.sluice.client.Receipt;
import io.sluice.client.SluiceClient;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Decides about messages that {@code receive} took. */
@Command(
        name = "settle",
        description = {
            "Settle messages from `sluice receive` by their receipts.",
            "`ack` marks a message as handled. `fail` requeues it and counts a failure, like a nack. `discard` moves"
                    + " it to the dead-letter queue. `release` requeues it without counting a failure. `extend` renews"
                    + " its lease for the time of --lease.",
            "The exit code is 1 if the lease of a message had expired."
        })
public final class SettleMessagesCommand implements Callable<Integer> {
    @Mixin
    private TenantConnection connection;

    @Parameters(index = "0", paramLabel = "ACTION", description = "ack, fail, discard, release or extend")
    private Action action;

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "RECEIPT")
    private List<String> receipts;

    @Option(
            names = "--lease",
            defaultValue = "30s",
            paramLabel = "TIME",
            description = "with extend, the new lease, counted from now")
    private String lease;

    @Option(
            names = "--reason",
            defaultValue = "",
            paramLabel = "TEXT",
            description = "with fail or discard, why the messages failed")
    private String reason;

    @Spec
    private CommandSpec spec;

    private enum Action {
        ACK,
        FAIL,
        DISCARD,
        RELEASE,
        EXTEND;

        /** As it is typed. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Override
    public Integer call() {
        long leaseMs = Durations.toMs("--lease", lease);
        if (!reason.isEmpty() && action != Action.FAIL && action != Action.DISCARD) {
            throw CliException.usage("--reason: only fail and discard have a reason, and the action is " + action);
        }
        try (SluiceClient client =
                connection.connect(new ConnectionNotes(spec.commandLine().getErr()))) {
            List<CompletableFuture<Boolean>> settled = receipts.stream()
                    .map(text -> settle(receipt(client, text), leaseMs))
                    .toList();
            long gone = settled.stream().filter(done -> !done.join()).count();
            if (gone > 0) {
                spec.commandLine()
                        .getErr()
                        .println("sluice: " + gone + " of " + receipts.size()
                                + " receipts had no effect: their lease had expired, or they belong to another tenant");
            }
            return gone > 0 ? 1 : 0;
        }
    }

    static Receipt receipt(SluiceClient client, String text) {
        try {
            return client.receipt(text);
        } catch (IllegalArgumentException e) {
            throw CliException.usage("'" + text + "' is not a receipt");
        }
    }

    private CompletableFuture<Boolean> settle(Receipt receipt, long leaseMs) {
        return switch (action) {
            case ACK -> receipt.ack();
            case FAIL -> receipt.nack(reason);
            case DISCARD -> receipt.discard(reason);
            case RELEASE -> receipt.release();
            case EXTEND -> receipt.extend(leaseMs);
        };
    }
}
