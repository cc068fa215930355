package io.sluice.protocols.mqtt;

import static io.sluice.protocols.mqtt.MqttLibrariesIT.ALL;
import static io.sluice.protocols.mqtt.MqttLibrariesIT.COUNT;
import static io.sluice.protocols.mqtt.MqttLibrariesIT.awaitAll;
import static io.sluice.protocols.mqtt.MqttLibrariesIT.hive;
import static io.sluice.protocols.mqtt.MqttLibrariesIT.limitRate;
import static io.sluice.protocols.mqtt.MqttLibrariesIT.listen;
import static io.sluice.protocols.mqtt.MqttLibrariesIT.mosquitto;
import static io.sluice.protocols.mqtt.MqttLibrariesIT.publishAll;
import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import io.sluice.protocols.Account;
import io.sluice.protocols.ClientScript;
import io.sluice.protocols.SharedKill;
import io.sluice.testsupport.Eventually;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Five clients get each message exactly once when the node of their sessions is killed. */
public final class MqttFailover implements SharedKill.Scenario {
    @Override
    public void run(SharedKill shared) throws Exception {
        Account account = shared.newAccount();
        Eventually.gets(() -> account.admin(
                "PUT",
                "/groups/mqtt",
                "{\"form\":\"topic\",\"queues\":[{\"name\":\"topics\",\"keySyntax\":\"mqtt\"}]}"));
        // The publishes take ten seconds then, so the kill finds them at every step.
        limitRate(account, 40);
        int doomed = shared.victim();
        int first = account.port("mqtt", doomed);
        int second = account.port("mqtt", (doomed + 1) % 3);
        subscribeInCluster(account, first, "-i tool -c -q 2 -t paho -E");
        AtomicBoolean running = new AtomicBoolean(true);
        Mqtt5BlockingClient hive = reconnecting(account, first, second, running);
        try (PahoDevice paho = new PahoDevice(account, "tcp://127.0.0.1:" + first, "tcp://127.0.0.1:" + second);
                ClientScript js = ClientScript.node(account, "mqtt-numbers.mjs", "mqtt", "" + first, "" + second);
                ClientScript python =
                        ClientScript.python(account, "paho", "mqtt_numbers.py", "" + first, "" + second)) {
            List<Integer> received = listen(hive);
            js.await("subscribed");
            python.await("subscribed");
            shared.awaitTurn();
            js.tell("go");
            python.tell("go");
            paho.publish(COUNT);
            publishAll(hive);
            Eventually.gets(() -> received.size() > 5);
            shared.kill();

            awaitAll(received);
            assertThat(js.finish()).contains(ALL.toString());
            assertThat(python.finish()).contains(ALL.toString());
            assertThat(subscribeInCluster(account, second, "-i tool -c -q 2 -t paho -C " + COUNT)
                            .lines()
                            .map(Integer::valueOf))
                    .isEqualTo(ALL);
            awaitAll(paho.received);
        } finally {
            running.set(false);
            var unused = hive.toAsync().disconnect();
        }
    }

    private static Mqtt5BlockingClient reconnecting(Account account, int first, int second, AtomicBoolean running) {
        return hive(account, first)
                .addDisconnectedListener(context -> context.getReconnector()
                        .reconnect(running.get())
                        .delay(200, TimeUnit.MILLISECONDS)
                        .transportConfig()
                        .serverPort(second)
                        .applyTransportConfig())
                .buildBlocking();
    }

    /** The tool ends if its CONNECT is refused, as it is during an election. It has taken no message then. */
    private static String subscribeInCluster(Account account, int port, String arguments) {
        return Eventually.despite(
                failure -> String.valueOf(failure.getMessage()).contains("broker unavailable"),
                () -> mosquitto(account, "sub", port, arguments));
    }
}
