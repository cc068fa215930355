package io.sluice.protocols.routing;

import static io.sluice.protocols.routing.RoutingIT.connect;
import static io.sluice.protocols.routing.RoutingIT.publish;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import io.sluice.local.LocalNode;
import io.sluice.protocols.Account;
import io.sluice.protocols.SharedKill;
import io.sluice.testsupport.Eventually;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/** Dead letters pass a chain of queues once and in order while the leader dies. */
public final class DeadLetterFailover implements SharedKill.Scenario {
    @Override
    public void run(SharedKill shared) throws Exception {
        Account account = shared.newAccount();
        int count = 200;
        int hops = 6;
        try (Connection connection = connect(account)) {
            Channel channel = connection.createChannel();
            declareChain(channel, hops);
            shared.awaitTurn();
            publish(channel, "amq.direct", "to0", count);
        }
        shared.kill();
        Eventually.gets(() -> {
            try (Connection connection = connect(account)) {
                return connection.createChannel().messageCount("q" + hops) >= count;
            }
        });
        for (LocalNode node : account.cluster().nodes()) {
            Eventually.gets(() -> !node.alive()
                    || node.admin("GET", "/v1/tenants/" + account.name() + "/groups/amqp/bindings", "")
                            .contains("to6"));
        }
        try (Connection connection = connect(account)) {
            Channel channel = connection.createChannel();
            for (int i = 0; i < count; i++) {
                GetResponse got = Eventually.gets(() -> channel.basicGet("q" + hops, true));
                assertThat(ByteBuffer.wrap(got.getBody()).getInt()).isEqualTo(i);
                assertThat((List<?>) got.getProps().getHeaders().get("x-death")).hasSize(hops);
            }
            assertThat(channel.messageCount("q" + hops)).isZero();
        }
    }

    private static void declareChain(Channel channel, int hops) throws IOException {
        for (int i = 0; i <= hops; i++) {
            channel.queueDeclare(
                    "q" + i,
                    true,
                    false,
                    false,
                    i == hops
                            ? null
                            : Map.of(
                                    "x-message-ttl",
                                    200,
                                    "x-dead-letter-exchange",
                                    "amq.direct",
                                    "x-dead-letter-routing-key",
                                    "to" + (i + 1)));
            channel.queueBind("q" + i, "amq.direct", "to" + i);
        }
    }
}
