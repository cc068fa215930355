package io.sluice.benchmark.age;

import io.sluice.local.LocalNode;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executor;

/**
 * A tenant of {@link AgeBench} on the plan {@code standard}, with a publisher, a prompt consumer, a consumer that is
 * mostly down, and idle connections.
 *
 * <p>Its first queue gets 40 % of the messages. Its last two get 15 % each, and belong to the consumer that is down.
 */
final class AgeTenant {
    static final String SUBSCRIPTION = "app";
    /** A further stream, which only the clients with fresh names use. */
    static final String VISITS = "visits";

    static final int ACTIVE_CONNECTIONS = 3;
    private static final int NEGLECTED_COUNT = 2;
    private static final int HOT_PERCENT = 40;
    private static final int NEGLECTED_PERCENT = 30;

    final List<AgeQueue> queues = new ArrayList<>();
    private final AgePlatform platform;
    private final AgeProtocol protocol;
    private final int number;
    private final String name;
    private final List<AgeLink<?>> links = new ArrayList<>();
    private final AgeLink<AgeProtocol.Publishing> publisher;
    private final AgeLink<?> mostlyDown;
    private final AgeRecovery.Client publishing;
    private final AgeRecovery.Client consuming;
    private final AgeRecovery.Client neglecting;
    private final JsonObject key;
    private long round;

    AgeTenant(AgePlatform platform, int number, AgeProtocol protocol) throws IOException {
        this.platform = platform;
        this.protocol = protocol;
        this.number = number;
        this.name = "t" + number;
        AgeRecovery recovery = platform.recovery();
        this.publishing = recovery.add(protocol.name() + " publisher", false);
        this.consuming = recovery.add(protocol.name() + " consumer", false);
        this.neglecting = recovery.add(protocol.name() + " consumer", false);
        int count = platform.shape().queueCount();
        for (int i = 0; i < count; i++) {
            boolean neglected = i >= count - NEGLECTED_COUNT;
            // The last ones of the Java client are a work queue and a topic.
            String form = protocol.form(neglected ? count - i : i);
            AgeRecovery.Client consumer = neglected ? neglecting : consuming;
            queues.add(new AgeQueue("q" + i, form, neglected, platform.latencies(), consumer, number + 7 * i));
        }
        this.key = onboard(platform.nodes().node(0));
        List<AgeQueue> prompt = queues.subList(0, count - NEGLECTED_COUNT);
        List<AgeQueue> neglected = queues.subList(count - NEGLECTED_COUNT, count);
        this.publisher = link(lost -> protocol.publisher(login(lost, publishing), queues));
        link(lost -> protocol.consumer(login(lost, consuming), prompt));
        this.mostlyDown = link(lost -> protocol.consumer(login(lost, neglecting), neglected));
        for (int i = ACTIVE_CONNECTIONS; i < platform.shape().connectionCount(); i++) {
            AgeRecovery.Client idle = recovery.add("idle Java client", true);
            link(lost -> AgeBinary.idle(login(lost, idle)));
        }
    }

    private <T extends AutoCloseable> AgeLink<T> link(AgeLink.Opener<T> opener) {
        AgeLink<T> link = new AgeLink<>(opener, platform::failed);
        links.add(link);
        return link;
    }

    private JsonObject onboard(LocalNode node) throws IOException {
        JsonArray definitions = new JsonArray();
        for (int i = 0; i < queues.size(); i++) {
            definitions.add(definition(queues.get(i), i));
        }
        definitions.add(JsonObject.of(
                "name", VISITS, "form", "stream", "maxAgeMs", platform.shape().periodMs()));
        JsonObject topics = JsonObject.of("name", "topics", "form", "topic", "keySyntax", "mqtt");
        JsonArray groups = JsonArray.of(
                JsonObject.of("name", "g", "queues", definitions),
                JsonObject.of("name", "mqtt", "queues", JsonArray.of(topics)));
        node.admin(
                "PUT",
                "/v1/tenants/" + name,
                JsonObject.of("plan", "standard", "groups", groups).encode());
        JsonObject wish = JsonObject.of(
                "name", "app",
                "permissions", List.of("publish:*/*", "consume:*/*", "manage:*/*"),
                "signing", JsonObject.of("group", "g"));
        return new JsonObject(node.admin("POST", "/v1/tenants/" + name + "/keys", wish.encode()));
    }

    /**
     * Streams keep their messages for one period or for half of one, or up to a size. Neglected ones keep them for two,
     * since a restart can make their consumer miss its turn.
     */
    private JsonObject definition(AgeQueue queue, int place) {
        JsonObject options = JsonObject.of("name", queue.name, "form", queue.form);
        long periodMs = platform.shape().periodMs();
        if (queue.form.equals("stream")) {
            options.put("maxAgeMs", queue.neglected ? 2 * periodMs : periodMs / (1 + place % 2));
            options.put("maxBytes", !queue.neglected && place % 4 == 2 ? 50_000 : 0);
        }
        return queue.form.equals("work") ? options : options.put("subscriptions", JsonObject.of(SUBSCRIPTION, "#"));
    }

    private AgeProtocol.Login login(Runnable lost, AgeRecovery.Client client) {
        String accessKeyId = key.getJsonObject("signing").getString("accessKeyId");
        return new AgeProtocol.Login(
                name, key.getString("key"), accessKeyId, platform.nodesFrom(number), platform.vertx(), lost, client);
    }

    /** Runs a client of the tenant's protocol under a fresh name, or else a Java client. */
    void visit(String freshName) throws Exception {
        protocol.visit(login(() -> {}, publishing), freshName);
    }

    /** Publishes one message, unless the publisher is not connected just now. */
    void publish(Random random, long intendedNs) {
        // After a kill, a consumer must not seem slow only because no message is for it.
        boolean isOneAwaited = consuming.isAwaited() != neglecting.isAwaited();
        int dice = !isOneAwaited ? random.nextInt(100) : consuming.isAwaited() ? 0 : HOT_PERCENT;
        int promptCount = queues.size() - NEGLECTED_COUNT;
        int place = dice < HOT_PERCENT
                ? 0
                : dice < HOT_PERCENT + NEGLECTED_PERCENT
                        ? promptCount + random.nextInt(NEGLECTED_COUNT)
                        : random.nextInt(promptCount);
        AgeQueue queue = queues.get(place);
        publisher.use(client -> {
            byte[] body = queue.next(intendedNs);
            client.publish(queue, body, failure -> {
                if (failure == null) {
                    queue.confirmed(body);
                    publishing.completed(intendedNs, true);
                } else {
                    platform.failed(failure);
                }
            });
        });
    }

    /**
     * Replaces all connections once in a period, and has one consumer down for two thirds of it.
     *
     * @param periods the tenant's own time
     * @param draining whether all consumers are to run
     */
    void keep(double periods, boolean draining, Executor threads) {
        if ((long) periods > round) {
            round = (long) periods;
            links.forEach(AgeLink::replace);
        }
        boolean isUp = draining || periods % 1 > 2.0 / 3;
        neglecting.wanted(isUp);
        links.forEach(link -> link.keep(isUp || !link.equals(mostlyDown), threads));
    }

    boolean isConnected() {
        return links.stream().allMatch(link -> link.isOpen() || link.equals(mostlyDown));
    }
}
