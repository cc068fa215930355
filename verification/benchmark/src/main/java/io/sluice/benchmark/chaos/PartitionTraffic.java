package io.sluice.benchmark.chaos;

import io.sluice.benchmark.chaos.Turnout.Role;
import io.sluice.benchmark.chaos.Violation.Kind;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.PublisherOptions;
import io.sluice.client.ReceivedMessage;
import io.sluice.client.Receiver;
import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.SubscriptionSpec;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A queue with partitions of each form, used by its plain name. Half of the keys are published directly, and half are
 * forwarded. A push and a pull consumer share a work queue, and have a subscription each in the other forms.
 */
final class PartitionTraffic implements AutoCloseable {
    static final String TENANT = "partitions";
    static final String GROUP = "wide";
    static final String PATH = "/v1/tenants/" + TENANT + "/groups/" + GROUP;
    static final int FIRST_COUNT = 3;

    private static final int MOST_PARTITIONS = 12;
    private static final List<String> FORMS = List.of("work", "topic", "stream", "state");
    private static final List<String> GROWING = List.of("work", "stream");
    private static final int BODY_BYTES = 200;
    private static final int PAUSE_MS = 500;
    private static final int BURST_COUNT = 6;
    private static final int LEASE_MS = 5_000;

    private final Stage stage;
    private final List<SluiceClient> clients = new ArrayList<>();
    private final List<Thread> pulling = new ArrayList<>();
    private final Map<String, List<PartitionHistory>> histories = new LinkedHashMap<>();
    private final Publisher direct;
    private final Publisher forwarded;
    private final Thread publishing = new Thread(this::publishAll, "chaos-to-partitions");
    private volatile boolean stopped;
    private volatile boolean closed;

    PartitionTraffic(Stage stage, Admin admin, Vertx vertx, String key) throws IOException {
        this.stage = stage;
        for (int node : List.of(0, 1, 2)) {
            clients.add(Insistence.on(() -> stage.connect(vertx, TENANT, key, node)));
        }
        for (String form : FORMS) {
            JsonObject options = JsonObject.of("form", form, "partitions", FIRST_COUNT, "maxDeliveries", 1_000_000);
            admin.insist(
                    "PUT",
                    PATH + "/queues/" + form,
                    (form.equals("state") ? options : options.put("orderByKey", true)).encode());
            consume(form);
        }
        // That client has just consumed the last queue, so its node knows all partitions.
        direct = Insistence.on(() -> client(FORMS.size() - 1).publisher(GROUP, publisherOptions("")));
        forwarded = Insistence.on(() -> client(1).publisher(GROUP, publisherOptions("forwarded")));
        pulling.forEach(Thread::start);
        publishing.start();
    }

    /** Makes the tenant and the queue group. Returns the key. */
    static String onboard(Admin admin) throws IOException {
        String key = admin.onboard(TENANT);
        admin.insist("PUT", PATH, JsonObject.of("form", "work").encode());
        return key;
    }

    /** The server forwards the messages of a producer that has a name. */
    private static PublisherOptions publisherOptions(String name) {
        return PublisherOptions.DEFAULT.withRetryThrottled(false).withProducerName(name);
    }

    private SluiceClient client(int turn) {
        return clients.get(turn % clients.size());
    }

    /** Gives the work queue and the stream one more partition, up to a bound. Returns their number. */
    static int grow(Admin admin) throws IOException {
        int count = Math.min(
                MOST_PARTITIONS, admin.insist("GET", PATH + "/queues/work", "").getInteger("partitions") + 1);
        for (String form : GROWING) {
            admin.insist(
                    "PATCH",
                    PATH + "/queues/" + form + "?force=true",
                    JsonObject.of("partitions", count).encode());
        }
        return count;
    }

    private void consume(String form) throws IOException {
        String address = GROUP + "/" + form;
        int turn = FORMS.indexOf(form);
        PartitionHistory pushed = history(form, "pushed");
        PartitionHistory pulled = form.equals("work") ? pushed : history(form, "pulled");
        ConsumerOptions options = ConsumerOptions.DEFAULT
                .with(subscription(form, "pushed"))
                .withPrefetch(8, 0)
                .withAutoAck(true);
        Insistence.on(() -> client(turn).consumer(address, options, delivery -> {
            judge(pushed, form, delivery.bodyView(), delivery.partition(), delivery.deliveryCount());
            stage.watch().turnout().count(Role.PARTITIONS_PUSHED);
        }));
        Receiver receiver = client(turn + 1)
                .receiver(address)
                .with(subscription(form, "pulled"))
                .withLeaseMs(LEASE_MS);
        // This makes the subscription before the first message.
        Insistence.on(() -> receiver.receive(1, 0));
        pulling.add(new Thread(() -> pullAll(receiver, form, pulled), "chaos-from-partitions"));
    }

    private static SubscriptionSpec subscription(String form, String name) {
        return form.equals("work") ? SubscriptionSpec.NONE : new SubscriptionSpec(name, "#", true);
    }

    private PartitionHistory history(String form, String subscription) {
        PartitionHistory history = new PartitionHistory(
                GROUP + "/" + form + " " + subscription, form.equals("state"), stage.judge()::violation);
        histories.computeIfAbsent(form, first -> new ArrayList<>()).add(history);
        return history;
    }

    private void judge(PartitionHistory history, String form, ByteBuffer body, int partition, int deliveryCount) {
        if (ChaosBody.lane(body) == FORMS.indexOf(form) && ChaosBody.isWhole(body)) {
            history.delivered(
                    ChaosBody.number(body),
                    partition,
                    deliveryCount,
                    GROWING.contains(form) ? MOST_PARTITIONS : FIRST_COUNT);
        } else {
            stage.judge().violation(Kind.INVENTED, GROUP + "/" + form + ": a body that nobody published there");
        }
    }

    private void pullAll(Receiver receiver, String form, PartitionHistory history) {
        while (!closed && pause()) {
            try {
                for (ReceivedMessage message : receiver.receive(500, LEASE_MS)) {
                    judge(history, form, ByteBuffer.wrap(message.body()), message.partition(), message.deliveryCount());
                    stage.watch().turnout().count(Role.PARTITIONS_PULLED);
                    var unused = message.receipt().ack();
                }
            } catch (SluiceException failure) {
                if (!closed && !failure.code().retryable()) {
                    stage.judge().violation(Kind.BROKEN, "a receive from partitions: " + failure.getMessage());
                }
            }
        }
    }

    private void publishAll() {
        for (int first = 0; !stopped && pause(); first += BURST_COUNT) {
            for (Map.Entry<String, List<PartitionHistory>> queue : histories.entrySet()) {
                for (int number = first; number < first + BURST_COUNT; number++) {
                    publish(queue.getKey(), number, queue.getValue());
                }
            }
        }
    }

    private void publish(String form, int number, List<PartitionHistory> readers) {
        boolean isDirect = number % ProducerHistory.KEYS % 2 == 0;
        Publisher publisher = isDirect ? direct : forwarded;
        publisher.publish(form, ChaosBody.message(FORMS.indexOf(form), number, BODY_BYTES), (sequence, rejection) -> {
            if (rejection == null) {
                readers.forEach(each -> each.confirmed(number));
                stage.watch().turnout().count(isDirect ? Role.PARTITIONS_DIRECT : Role.PARTITIONS_FORWARDED);
            } else if (rejection.code() != ErrorCode.UNAVAILABLE && rejection.code() != ErrorCode.INTERNAL) {
                readers.forEach(each -> each.refused(number));
            }
        });
    }

    /** Returns false if the thread is to end. */
    private boolean pause() {
        try {
            stage.pace().pause(PAUSE_MS);
            return true;
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    void stop() {
        stopped = true;
    }

    /** After {@link #stop}: waits until each subscription has what was confirmed. */
    void drain(long patienceMs) throws InterruptedException {
        publishing.join(patienceMs);
        if (!direct.awaitOutcomes(patienceMs) || !forwarded.awaitOutcomes(patienceMs)) {
            stage.judge().violation(Kind.STUCK, "messages for partitions have no outcome");
        }
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(patienceMs);
        for (PartitionHistory history :
                histories.values().stream().flatMap(List::stream).toList()) {
            while (!history.missing().isEmpty() && System.nanoTime() < endNs) {
                Thread.sleep(PAUSE_MS);
            }
            history.judgeEnd();
        }
    }

    @Override
    public void close() {
        closed = true;
        stopped = true;
        publishing.interrupt();
        pulling.forEach(Thread::interrupt);
        clients.forEach(SluiceClient::close);
    }
}
