package io.sluice.gatewaykafka;

import io.sluice.gateway.spi.LinkMeters;
import io.sluice.gateway.spi.LoopProtocol;
import io.sluice.gateway.spi.LoopServices;
import io.sluice.gateway.spi.Wire;
import io.sluice.gateway.spi.session.RefusalEventLimiter;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.link.KafkaNode;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.relay.GroupRelay;
import io.sluice.gatewaykafka.relay.RelaySender;
import io.sluice.gatewaykafka.transactions.HeldTime;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.protocol.FormatFeature;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The state that Kafka's clients on one event loop share. */
final class KafkaLoop implements LoopProtocol {
    private static final Set<KafkaApi> OF_LOGIN =
            Set.of(KafkaApi.API_VERSIONS, KafkaApi.SASL_HANDSHAKE, KafkaApi.SASL_AUTHENTICATE);

    final KafkaNode node;
    final LoopServices services;
    final LinkMeters meters;
    final Map<KafkaApi, KafkaHandler> handlers;
    final RelaySender relay;
    final HeldTime heldTime;
    final HoldWatcher holds;
    private final RefusalEventLimiter texts;

    KafkaLoop(KafkaNode node, LoopServices services, Map<KafkaApi, KafkaHandler> handlers, GroupRelay relay) {
        this.node = node;
        this.services = services;
        this.meters = services.meters(KafkaProtocol.NAME);
        this.handlers = handlers;
        this.heldTime = new HeldTime(services.timers());
        this.holds = new HoldWatcher(services.timers());
        this.texts = new RefusalEventLimiter(services.timers());
        this.relay = relay.open(services, handlers, this::report);
    }

    @Override
    public void accept(Wire wire) {
        new KafkaLink(this, wire).start();
    }

    /** @param tenant empty for a client that has shown no valid key */
    void report(String tenant, String client, String what) {
        String text = "Kafka client: " + RefusalEventLimiter.printable(what) + ".";
        services.reportRefusal(
                tenant,
                RefusalEventLimiter.printable(client),
                texts.admits(tenant, text) ? text : "Kafka clients were refused for further reasons.");
    }

    /** There are few calls, so each has an event of its own. */
    void reportUnserved(String tenant, String call, String what) {
        services.reportRefusal(tenant, call, "Kafka client: " + what + ".");
    }

    boolean serves(KafkaApi api) {
        if (api == KafkaApi.CONSUMER_GROUP_HEARTBEAT || api == KafkaApi.CONSUMER_GROUP_DESCRIBE) {
            return node.cluster().hasMemberEpochs();
        }
        return handlers.containsKey(api) || OF_LOGIN.contains(api);
    }

    /**
     * Returns whether ApiVersions lists the request. A consumer stops permanently if a broker lacks its protocol, so a
     * starting node assumes the newest format version.
     */
    private boolean offers(KafkaApi api) {
        boolean starting = !node.directory().isCaughtUp()
                || !FormatFeature.KAFKA.isIn(node.directory().version());
        return starting && handlers.containsKey(api) || serves(api);
    }

    /**
     * Responds to ApiVersions. For an unsupported version it lists only the versions of ApiVersions, so that the client
     * asks again.
     */
    KafkaResponse versions(int version, String software) {
        boolean known = KafkaApi.API_VERSIONS.has(version);
        List<KafkaApi> served =
                known ? Stream.of(KafkaApi.values()).filter(this::offers).toList() : List.of(KafkaApi.API_VERSIONS);
        return out -> out.put("errorCode", known ? KafkaError.NONE : KafkaError.UNSUPPORTED_VERSION)
                .list(
                        "apiKeys",
                        served,
                        api -> out.put("apiKey", api.key)
                                .put("minVersion", api.advertisedMinVersion())
                                .put("maxVersion", api.advertisedMaxVersion(software)));
    }
}
