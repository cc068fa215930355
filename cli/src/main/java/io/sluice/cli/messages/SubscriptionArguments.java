package io.sluice.cli.messages;

import io.sluice.cli.options.Durations;
import io.sluice.cli.terminal.CliException;
import io.sluice.protocol.StartPosition;
import io.sluice.protocol.SubscriptionMode;
import io.sluice.protocol.SubscriptionSpec;
import picocli.CommandLine.Option;

/** What {@code consume} and {@code receive} may say about their subscription. */
final class SubscriptionArguments {
    @Option(
            names = "--filter",
            defaultValue = "",
            description = "receive only messages whose message key matches this filter, for example orders.*.created"
                    + " or orders.#")
    private String filter;

    @Option(
            names = "--where",
            paramLabel = "SELECTOR",
            defaultValue = "",
            description = "receive only messages that match this selector, for example \"region = 'eu' AND total >"
                    + " 100\"")
    private String where;

    @Option(
            names = "--start",
            paramLabel = "PLACE",
            defaultValue = "",
            description = "where a new subscription begins: earliest, latest, an offset, or a time such as"
                    + " 2026-01-31T08:00:00Z")
    private String start;

    @Option(
            names = "--expire-after",
            paramLabel = "TIME",
            defaultValue = "0",
            description = "delete the durable subscription after it has been unused for this long, for example 2h")
    private String expireAfter;

    @Option(
            names = "--mode",
            paramLabel = "MODE",
            defaultValue = "",
            description = "how the subscription divides its messages: shared, single (one consumer, in strict order) or"
                    + " keyed (each message key stays with one consumer)")
    private String mode;

    SubscriptionSpec spec(String name) {
        long expireAfterMs = Durations.toMs("--expire-after", expireAfter);
        try {
            return new SubscriptionSpec(
                            name,
                            filter,
                            /* durable= */ false,
                            where,
                            StartPosition.parse(start),
                            expireAfterMs,
                            /* exclusive= */ false,
                            /* seek= */ false)
                    .withMode(SubscriptionMode.parse(mode));
        } catch (IllegalArgumentException e) {
            throw CliException.usage("--" + e.getMessage());
        }
    }
}
