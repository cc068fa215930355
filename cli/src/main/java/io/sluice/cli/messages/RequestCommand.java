package io.sluice.cli.messages;

import io.sluice.cli.access.TenantConnection;
import io.sluice.cli.options.Addresses;
import io.sluice.cli.options.Durations;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.StandardOutput;
import io.sluice.client.ClientListener.Throttle;
import io.sluice.client.Publisher;
import io.sluice.client.ReplyMessage;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.Message;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Publishes one request and prints its replies. */
@Command(
        name = "request",
        description = {
            "Publish a request, and print the replies, one per line.",
            "The command fails if fewer replies than requested arrive before the timeout."
        })
public final class RequestCommand implements Callable<Integer> {
    private static final int MAX_REPLIES = 10_000;

    @Mixin
    private TenantConnection connection;

    @Parameters(index = "0", paramLabel = "GROUP/QUEUE")
    private String address;

    @Parameters(index = "1", paramLabel = "MESSAGE")
    private String body;

    @Option(
            names = {"-n", "--count"},
            defaultValue = "1",
            description = "number of replies to wait for (default: ${DEFAULT-VALUE})")
    private int count;

    @Option(names = "--all", description = "wait for the whole timeout, and print all replies")
    private boolean all;

    @Option(
            names = "--timeout",
            defaultValue = "5s",
            paramLabel = "TIME",
            description = "how long to wait for replies (default: ${DEFAULT-VALUE})")
    private String timeout;

    @Option(names = "--message-key", defaultValue = "", paramLabel = "KEY", description = "message key of the request")
    private String key;

    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME=VALUE",
            description = "a header of the request")
    private Map<String, String> headers = new LinkedHashMap<>();

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        String[] queue = Addresses.split(Addresses.mapped(address));
        long timeoutMs = Durations.toMs("--timeout", timeout);
        if (count < 1 || timeoutMs < 1) {
            throw CliException.usage("--count and --timeout: must be above 0");
        }
        Message request = Message.of(body).withKey(key).withHeaders(headers);
        ConnectionNotes notes = new ConnectionNotes(spec.commandLine().getErr());
        try (SluiceClient client = connection.connect(notes)) {
            Publisher publisher = client.publisher(queue[0]);
            int wanted = all ? MAX_REPLIES : count;
            List<ReplyMessage> replies = spec.commandLine().getParseResult().hasMatchedOption("--timeout")
                    ? publisher
                            .requestMany(queue[1], request, wanted, timeoutMs)
                            .join()
                    : publisher
                            .requestPatiently(queue[1], request, wanted, timeoutMs)
                            .join();
            // A request that still waits for a rate is of no use any more.
            publisher.cancelUnsent();
            StandardOutput out = new StandardOutput();
            for (ReplyMessage reply : replies) {
                out.write(out.kind().line(reply.body()));
            }
            if (replies.size() < count) {
                Throttle throttle = notes.throttle();
                throw new CliException(replies.size() + " of " + count + " replies came within " + timeout
                        + ": check that a consumer of " + address + " replies, or give a longer --timeout"
                        + (throttle == null ? "" : "; the limit " + throttle.limit() + " throttled the request"));
            }
        }
        return 0;
    }
}
