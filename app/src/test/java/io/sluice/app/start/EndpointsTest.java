package io.sluice.app.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.config.BrokerProtocol;
import io.sluice.config.ConfigLoader;
import io.sluice.config.ProcessResources;
import io.sluice.config.SluiceConfig;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EndpointsTest {
    @Test
    void printsTheReadyLineWithTheBoundPorts() throws Exception {
        String line = endpoints().readyLine(Path.of("/tmp/x/../data"));

        assertThat(line).startsWith("ready {");
        assertThat(new JsonObject(line.substring(6)).getMap())
                .containsExactlyInAnyOrderEntriesOf(Map.of(
                        "node", "n1",
                        "tcp", "127.0.0.1:40000",
                        "http", "http://127.0.0.1:40001",
                        "ws", "ws://127.0.0.1:40001/ws",
                        "data", "/tmp/data"));
    }

    @Test
    void tellsClientsTheAdvertisedHost() throws Exception {
        assertThat(endpoints("--gateway-advertised-host", "mq.example.org").tcp())
                .isEqualTo("mq.example.org:40000");
        assertThat(endpoints("--gateway-host", "0.0.0.0").tcp()).isEqualTo("127.0.0.1:40000");
        assertThat(endpoints("--gateway-host", "::1").http()).isEqualTo("http://[::1]:40001");
    }

    @Test
    void advertisesKafkasPortButPrintsTheBoundOne() throws Exception {
        assertThat(endpoints().kafka()).isEqualTo(AdvertisedAddresses.NONE);
        assertThat(kafkaAt("").kafka()).isEqualTo(new AdvertisedAddresses("127.0.0.1:40002", ""));
        assertThat(kafkaAt("[::1]").kafka().plain()).isEqualTo("[::1]:40002");
        assertThat(kafkaAt("n1:19092").advertisedAdapters()).isEqualTo(Map.of("kafka", "n1:19092"));
        assertThat(kafkaAt("n1:19092").readyLine(Path.of("data"))).contains("127.0.0.1:40002");
    }

    @Test
    void refusesAnAdvertisedAddressThatClientsCannotUse() {
        for (String wrong : List.of("PLAINTEXT://n1:9092", "a:1,b:2", ":9092", "a:0", "a:65536", "::1", "0.0.0.0:1")) {
            assertThatThrownBy(() -> kafkaAt(wrong)).hasMessageContaining("kafka.advertisedAddress");
        }
    }

    @Test
    void noticesThatRemoteClientsOfKafkaWouldBeSentToLoopback() throws Exception {
        String any = "--gateway-host=0.0.0.0";
        assertThat(AdvertisedAddresses.areGuessed(BrokerProtocol.KAFKA, config(any, "--kafka-port=0")))
                .isTrue();
        assertThat(AdvertisedAddresses.areGuessed(BrokerProtocol.KAFKA, config(any)))
                .isFalse();
        assertThat(AdvertisedAddresses.areGuessed(
                        BrokerProtocol.KAFKA, config(any, "--kafka-port=0", "--kafka-advertised-address=a")))
                .isFalse();
    }

    private static Endpoints kafkaAt(String address) throws Exception {
        return Endpoints.of(
                config("--kafka-port=0", "--kafka-advertised-address=" + address),
                40_000,
                40_001,
                0,
                name -> name.equals("kafka") ? 40_002 : 0);
    }

    private static Endpoints endpoints(String... flags) throws Exception {
        return Endpoints.of(config(flags), 40_000, 40_001, 0, name -> 0);
    }

    private static SluiceConfig config(String... flags) throws Exception {
        return new ConfigLoader()
                .load(null, Map.of(), List.of(flags), ProcessResources.ofHeap(512L << 20))
                .config();
    }
}
