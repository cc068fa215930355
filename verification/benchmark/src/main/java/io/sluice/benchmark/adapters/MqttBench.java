package io.sluice.benchmark.adapters;

import io.sluice.benchmark.brokers.Mosquitto;
import io.sluice.benchmark.drivers.MqttSocket;
import io.sluice.benchmark.measure.Medians;
import io.sluice.benchmark.measure.Options;
import io.sluice.benchmark.measure.Report;
import io.sluice.benchmark.measure.Warmup;
import io.sluice.benchmark.nodes.Server;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The rate of MQTT beside Mosquitto's, and what idle clients cost. */
@Command(
        name = "mqtt",
        description = "Compare MQTT with Mosquitto at QoS 1 and 256 B, or measure the cost of idle clients.")
public final class MqttBench implements Callable<Integer> {
    private static final int MOSQUITTO_DEFAULT_IN_FLIGHT = 20;
    private static final int IDLE_TENANTS = 20;
    private static final int LOGINS_AT_ONCE = 500;

    @Mixin
    private Options options = new Options();

    @Mixin
    private Warmup warmup;

    @Option(names = "--mosquitto", description = "path of the Mosquitto program (default: ${DEFAULT-VALUE})")
    private Path mosquitto = Path.of("/usr/sbin/mosquitto");

    @Option(
            names = "--pairs",
            split = ",",
            description = "numbers of publishers, each with a subscriber (default: 4,100)")
    private List<Integer> pairs = List.of(4, 100);

    @Option(names = "--window", description = "messages in flight in all pairs together (default: ${DEFAULT-VALUE})")
    private int window = 4000;

    @Option(
            names = "--idle",
            split = ",",
            description = "measure these numbers of idle clients instead, for example 2000,20000")
    private List<Integer> idle = List.of();

    @Override
    public Integer call() throws Exception {
        List<String> flags = new ArrayList<>(List.of("--mqtt-port=0"));
        if (!idle.isEmpty()) {
            flags.add("--gateway-max-connections=" + (Collections.max(idle) * 21 / 20 + 1024));
        }
        try (Server server = Server.start(options, flags)) {
            if (idle.isEmpty()) {
                measureRates(server);
            } else {
                measureIdle(server);
            }
        }
        return 0;
    }

    static MqttSocket.Broker onboard(Server server, String tenant) throws IOException {
        String key = server.onboard(tenant, List.of("q"), new JsonObject());
        server.node()
                .admin(
                        "PUT",
                        "/v1/tenants/" + tenant + "/groups/mqtt",
                        "{\"form\":\"topic\",\"queues\":[{\"name\":\"topics\",\"keySyntax\":\"mqtt\"}]}");
        return new MqttSocket.Broker(
                URI.create("mqtt://" + server.node().address("mqtt")).getPort(), tenant, key);
    }

    private void measureRates(Server server) throws Exception {
        MqttSocket.Broker sluice = onboard(server, "bench");
        Medians medians = new Medians("QoS 1, 256 B");
        for (int count : pairs) {
            int each = Math.max(1, window / count);
            String name = count + " pairs, " + each + " in flight in each: ";
            warmup.run(seconds -> MqttLoad.run(sluice, count, each, seconds));
            for (int run = 0; run < options.runs(); run++) {
                medians.beginRun();
                double peer = Math.max(peerRate(count, each, MOSQUITTO_DEFAULT_IN_FLIGHT), peerRate(count, each, each));
                long cpuNs = server.cpuNs();
                double own = MqttLoad.run(sluice, count, each, options.seconds());
                medians.add(
                        name + "CPU of Sluice per message",
                        (server.cpuNs() - cpuNs) / (own * options.seconds()),
                        Medians::micros);
                medians.add(name + "Sluice", own, Medians::rate);
                medians.add(name + "Mosquitto", peer, Medians::rate);
                medians.add(name + "ratio", own / peer, Medians::plain);
            }
        }
        Report.print(
                medians,
                "Each message came once and in order. Mosquitto:"
                        + " the better of max_inflight_messages 20 and the window.");
    }

    private double peerRate(int count, int each, int inFlight) throws IOException {
        try (Mosquitto peer = Mosquitto.start(mosquitto, options.folder(), inFlight)) {
            return MqttLoad.run(peer.broker(), count, each, options.seconds());
        }
    }

    private void measureIdle(Server server) throws IOException, InterruptedException {
        List<MqttSocket.Broker> tenants = new ArrayList<>();
        for (int i = 0; i < IDLE_TENANTS; i++) {
            tenants.add(onboard(server, "fleet" + i));
        }
        MqttLoad.run(tenants.get(0), 1, 1, 1);
        long emptyKb = server.liveKb();
        Medians medians = new Medians("idle clients of " + IDLE_TENANTS + " tenants, one subscription each");
        List<MqttSocket> clients = new ArrayList<>();
        for (int count : idle) {
            int added = count - clients.size();
            long startNs = System.nanoTime();
            while (clients.size() < count) {
                connectSome(tenants, clients, Math.min(LOGINS_AT_ONCE, count - clients.size()));
            }
            medians.add(count + ": logins", 1e9 * added / (System.nanoTime() - startNs), Medians::rate);
            medians.add(count + ": kB of heap each", (double) (server.liveKb() - emptyKb) / count, Medians::plain);
            for (int run = 0; run < options.runs(); run++) {
                medians.beginRun();
                long cpuNs = server.cpuNs();
                Thread.sleep(1000L * options.seconds());
                medians.add(
                        count + ": part of a core",
                        (server.cpuNs() - cpuNs) / (1e9 * options.seconds()),
                        Medians::percent);
            }
        }
        for (MqttSocket client : clients) {
            client.channel.configureBlocking(false);
            if (client.channel.read(ByteBuffer.allocate(1)) != 0) {
                throw new IOException("the node closed an idle client");
            }
            client.close();
        }
        Report.print(medians, "All clients were still connected at the end.");
    }

    private static void connectSome(List<MqttSocket.Broker> tenants, List<MqttSocket> clients, int count)
            throws IOException {
        int first = clients.size();
        for (int i = first; i < first + count; i++) {
            clients.add(new MqttSocket(tenants.get(i % tenants.size()), "devices/" + i));
        }
        for (MqttSocket client : clients.subList(first, clients.size())) {
            client.awaitAnswers();
        }
    }
}
