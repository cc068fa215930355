package io.sluice.app.start;

import io.sluice.config.BrokerProtocol;
import io.sluice.config.SluiceConfig;
import io.sluice.config.SluiceConfig.GatewaySettings;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * Where clients reach this node, with the ports that were bound. Immutable.
 *
 * @param host as clients are told
 * @param format0Port 0 while it is off
 * @param adapters {@code host:port} of each of {@link BrokerProtocol#allSchemes} that is open
 */
public record Endpoints(
        String node,
        String host,
        int tcpPort,
        int httpPort,
        int format0Port,
        boolean tls,
        Map<String, String> adapters,
        AdvertisedAddresses kafka,
        AdvertisedAddresses rocketmq) {

    /** @param namedPorts the bound port of a name, or 0 */
    public static Endpoints of(
            SluiceConfig config, int tcpPort, int httpPort, int format0Port, ToIntFunction<String> namedPorts) {
        GatewaySettings gateway = config.gateway();
        String told = toldHost(gateway);
        Map<String, String> adapters = new LinkedHashMap<>();
        for (String name : BrokerProtocol.allSchemes()) {
            int port = namedPorts.applyAsInt(name);
            if (port != 0) {
                adapters.put(name, address(told, port));
            }
        }
        return new Endpoints(
                config.node().id(),
                told,
                tcpPort,
                httpPort,
                format0Port,
                gateway.tls().onMainPorts(),
                Collections.unmodifiableMap(adapters),
                AdvertisedAddresses.of(BrokerProtocol.KAFKA, config, namedPorts),
                AdvertisedAddresses.of(BrokerProtocol.ROCKETMQ, config, namedPorts));
    }

    static String toldHost(GatewaySettings gateway) {
        String host = gateway.advertisedHost().isEmpty() ? gateway.host() : gateway.advertisedHost();
        return isAny(host) ? "127.0.0.1" : host;
    }

    static boolean isAny(String host) {
        return host.equals("0.0.0.0") || host.equals("::");
    }

    /** As {@link #adapters}, but with the advertised addresses for Kafka and RocketMQ. */
    public Map<String, String> advertisedAdapters() {
        Map<String, String> told = new LinkedHashMap<>(adapters);
        told.replace("kafka", kafka.plain());
        told.replace("kafkas", kafka.tls());
        told.replace("rocketmq", rocketmq.plain());
        told.replace("rocketmqs", rocketmq.tls());
        return told;
    }

    public String tcp() {
        return address(tcpPort);
    }

    /** Empty while that port is off. */
    public String format0() {
        return format0Port == 0 ? "" : address(format0Port);
    }

    public String http() {
        return (tls ? "https://" : "http://") + address(httpPort);
    }

    public String ws() {
        return (tls ? "wss://" : "ws://") + address(httpPort) + "/ws";
    }

    private String address(int port) {
        return address(host, port);
    }

    /** {@code host:port}, with an IPv6 address in brackets. */
    public static String address(String host, int port) {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    /** The line that tells scripts that the node serves. */
    public String readyLine(Path data) {
        JsonObject json = new JsonObject()
                .put("node", node)
                .put("tcp", tcp())
                .put("http", http())
                .put("ws", ws())
                .put("data", data.toAbsolutePath().normalize().toString());
        if (format0Port != 0) {
            json.put("format0", format0());
        }
        adapters.forEach(json::put);
        return "ready " + json.encode();
    }
}
