package io.sluice.gateway.spi.session;

import io.sluice.gateway.spi.ClientConnection;
import io.sluice.metrics.SettingScope;
import io.sluice.metrics.SettingTable;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RabbitArguments;
import java.util.List;

/** Reports the options of a stream that apply to its subscriptions, but not to consumer groups. Immutable. */
public final class GroupOptions {
    private static final List<QueueOption<?>> OF_SUBSCRIPTIONS = List.of(
            QueueOption.CONSUMER_MODE,
            QueueOption.ORDER_BY_KEY,
            QueueOption.ACK_TIMEOUT_MS,
            QueueOption.MAX_DELIVERIES,
            QueueOption.DEAD_LETTER_QUEUE,
            QueueOption.REDELIVERY_DELAY_MS);

    private final SettingScope scope;

    public GroupOptions(SettingTable protocol) {
        this.scope = protocol.scope("queue option");
    }

    /** Reports the options that are set for a stream in which the client has committed an offset. */
    public void report(ClientConnection client, String home, String queue, QueueOptions options) {
        for (QueueOption<?> option : OF_SUBSCRIPTIONS) {
            if (isSet(option, options)) {
                client.reportIgnored(scope.ignored(option.label() + " with a consumer group"), home + "/" + queue);
            }
        }
    }

    /** The topics that Pulsar's clients create have no delivery limit, which is true for a consumer group too. */
    private static boolean isSet(QueueOption<?> option, QueueOptions options) {
        return !options.get(option).equals(QueueOptions.DEFAULT.get(option))
                && !(option.equals(QueueOption.MAX_DELIVERIES)
                        && options.get(QueueOption.MAX_DELIVERIES) == RabbitArguments.NO_DELIVERY_LIMIT);
    }
}
