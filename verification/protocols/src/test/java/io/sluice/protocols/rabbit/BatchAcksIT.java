package io.sluice.protocols.rabbit;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import io.sluice.protocols.Account;
import io.sluice.protocols.SharedNodes;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A consumer gets its whole prefetch count, whatever its messages weigh. */
@ExtendWith(SharedNodes.class)
final class BatchAcksIT {
    @ParameterizedTest
    @CsvSource({"16,300,500", "0,20,250000"})
    void aConsumerGetsAWholeBatchBeforeItAcks(int earlierConsumers, int count, int bytes, Account account)
            throws Exception {
        try (JavaRabbit rabbit = new JavaRabbit(account)) {
            Channel channel = rabbit.channel();
            JavaRabbit.declare(channel, "idle", Map.of());
            JavaRabbit.declare(channel, "q", Map.of());
            channel.basicQos(count);
            for (int i = 0; i < earlierConsumers; i++) {
                channel.basicConsume("idle", (tag, delivery) -> {}, tag -> {});
            }
            BlockingQueue<Delivery> deliveries = JavaRabbit.consume(channel, "q", false);
            for (int i = 0; i <= count; i++) {
                channel.basicPublish("", "q", null, new byte[bytes]);
            }

            for (int tag = 1; tag <= count; tag++) {
                assertThat(JavaRabbit.tag(JavaRabbit.next(deliveries))).isEqualTo(tag);
            }
            assertThat(channel.messageCount("q")).isEqualTo(1);
            channel.basicAck(count, true);
            assertThat(JavaRabbit.next(deliveries).getBody()).hasSize(bytes);
        }
    }
}
