package io.sluice.protocols;

import io.sluice.protocols.eventbus.EventBusFailover;
import io.sluice.protocols.jms.JmsFailover;
import io.sluice.protocols.kafka.KafkaFailover;
import io.sluice.protocols.mqtt.MqttFailover;
import io.sluice.protocols.pulsar.PulsarFailover;
import io.sluice.protocols.rabbit.RabbitScriptsFailover;
import io.sluice.protocols.rabbit.SpringRabbitFailover;
import io.sluice.protocols.rocketmq.RocketMqFailover;
import io.sluice.protocols.routing.DeadLetterFailover;
import java.util.List;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** The clients of other brokers lose nothing when a node is killed. {@link SharedKill} explains the lists' order. */
@InCluster
@Timeout(600)
@ExtendWith(SharedNodes.class)
final class ClientFailoverIT {
    @TestFactory
    List<DynamicTest> rabbitAndEventBusClientsSurviveTheirLeader(Account any) throws Exception {
        return SharedKill.ofLeader(
                any,
                () -> List.of(
                        new DeferredFailover(),
                        new RabbitScriptsFailover(),
                        new EventBusFailover(),
                        new SpringRabbitFailover()));
    }

    @TestFactory
    List<DynamicTest> rocketMqAndMqttClientsAndDeadLettersSurviveTheirLeader(Account any) throws Exception {
        return SharedKill.ofLeader(
                any, () -> List.of(new RocketMqFailover(), new MqttFailover(), new DeadLetterFailover()));
    }

    @TestFactory
    List<DynamicTest> pulsarJmsAndKafkaClientsSurviveTheirLeader(Account any) throws Exception {
        return SharedKill.ofLeader(any, () -> List.of(new PulsarFailover(), new JmsFailover(), new KafkaFailover()));
    }

    @TestFactory
    List<DynamicTest> pulsarClientsSurviveAFollower(Account any) throws Exception {
        return SharedKill.ofFollower(any, () -> List.of(new PulsarFailover()));
    }
}
