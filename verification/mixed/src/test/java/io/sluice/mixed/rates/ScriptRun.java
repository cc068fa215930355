package io.sluice.mixed.rates;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.client.ClientOptions;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Publisher;
import io.sluice.client.SluiceClient;
import io.sluice.mixed.clients.Client;
import io.sluice.mixed.clients.Client.Delivery;
import io.sluice.mixed.clients.Client.Settlement;
import io.sluice.mixed.clients.PulsarJavaClient;
import io.sluice.mixed.clients.SqsHttpClient;
import io.sluice.mixed.rates.Script.Action;
import io.sluice.mixed.rates.Script.Means;
import io.sluice.mixed.run.Login;
import io.sluice.mixed.run.Nodes;
import io.sluice.mixed.run.Reply;
import io.sluice.mixed.run.Target;
import io.sluice.mixed.run.Tenant;
import io.sluice.protocol.Message;
import io.sluice.testsupport.Eventually;
import io.sluice.testsupport.Sleep;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** Plays a {@link Script} in a tenant of its own, with a thread for each worker, and records what happens. */
final class ScriptRun {
    /** They take turns at one message a second, so each waits for longer than the timeout. */
    private static final int WORKER_COUNT = Script.TIMEOUT_S + 2;

    private static final Target JOBS = new Target(SqsHttpClient.HOME, "jobs");
    private static final Target RESULTS = JOBS.sibling("results");
    private static final int POLL_MS = 250;

    final List<String> history = new CopyOnWriteArrayList<>();
    final Script script;

    private final Nodes nodes;
    private final Tenant tenant;
    private final Means means;
    private final Workforce workforce;
    private final Map<String, Integer> callCounts = new ConcurrentHashMap<>();
    private final List<Client> workers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private SluiceClient observer;
    private long startNs;
    private volatile long lastCallNs;
    private volatile boolean ended;

    ScriptRun(Nodes nodes, String tenant, long seed, Means means, Workforce workforce) {
        this.nodes = nodes;
        this.tenant = new Tenant(tenant);
        this.script = Script.draw(seed, means);
        this.means = means;
        this.workforce = workforce;
    }

    /** Creates the tenant, and connects the workers to its empty queue. */
    void prepare(boolean throttled) throws Exception {
        JsonObject jobs = means == Means.OFFSETS
                ? JsonObject.of("form", "stream")
                : JsonObject.of("ackTimeoutMs", Script.TIMEOUT_S * 1_000, "deadLetterQueue", "dead")
                        .put("maxDeliveries", Script.MAX_DELIVERIES)
                        .put("redeliveryDelayMs", 0);
        JsonObject results = JsonObject.of("name", "results");
        if (means == Means.STREAMS) {
            jobs.put("form", "stream");
            results.put("form", "stream");
        }
        List<JsonObject> queues = List.of(JsonObject.of("name", "dead"), results, jobs.put("name", "jobs"));
        JsonObject key = JsonObject.of(
                        "name", "app", "permissions", List.of("publish:*/*", "consume:*/*", "manage:*/*"))
                .put("signing", JsonObject.of("group", JOBS.group()));
        List<JsonObject> rules = List.of(rule(JOBS, "deliver"), rule(RESULTS, "publish"));
        JsonObject definition = JsonObject.of("limitRules", throttled ? rules : List.of())
                .put("groups", List.of(JsonObject.of("name", JOBS.group(), "queues", queues)));
        Reply created = nodes.insist(0, "PUT", tenant.path(), definition);
        assertThat(created.ok()).as(created.text()).isTrue();
        Reply issued = nodes.insist(0, "POST", tenant.path() + "/keys", key);
        assertThat(issued.ok()).as(issued.text()).isTrue();
        tenant.learn(issued.json());
        Login login = tenant.login("app");
        observe(login);
        for (int i = 0; i < (means == Means.OFFSETS ? 1 : WORKER_COUNT); i++) {
            Client worker = workforce.connect(new Client.Door(nodes, 0, login, JOBS.group()), "w" + i);
            workers.add(worker);
            worker.setLeaseSeconds(Script.TIMEOUT_S);
            worker.subscribe(JOBS, "");
            if (worker instanceof PulsarJavaClient pulsar) {
                pulsar.keepProducer(RESULTS);
            }
        }
    }

    private static JsonObject rule(Target queue, String direction) {
        return JsonObject.of("scope", "queue:" + queue, "limit", direction + ".messagesPerSecond", "value", 1);
    }

    private void observe(Login login) {
        observer = SluiceClient.connect(ClientOptions.builder()
                .seeds(nodes.node(0).tcp())
                .tenant(login.tenant())
                .key(login.secret())
                .connectTimeoutMs(Client.TIMEOUT_MS)
                .build());
        observer.consumer(JOBS.sibling("dead").toString(), ConsumerOptions.DEFAULT.withAutoAck(true), letter -> {
            var cause = letter.deadLetter();
            history.add(
                    Script.deadLetter(new String(letter.body(), UTF_8), cause.failureCount(), cause.deliveryCount()));
        });
    }

    void start() {
        for (Client worker : workers) {
            Thread thread = new Thread(() -> work(worker), tenant.name() + "-" + threads.size());
            threads.add(thread);
            thread.start();
        }
        startNs = System.nanoTime();
        try (Publisher publisher = observer.publisher(JOBS.group())) {
            script.jobs()
                    .keySet()
                    .forEach(job ->
                            publisher.publish(JOBS.queue(), Message.of(job)).join());
        }
    }

    private void work(Client worker) {
        try {
            while (!ended) {
                Delivery job = worker.next(POLL_MS);
                if (job != null) {
                    act(worker, job);
                } else if (means == Means.LEASES || means == Means.OFFSETS) {
                    Sleep.ms(POLL_MS, "the pace of a worker whose requests return at once");
                }
            }
        } catch (Exception | AssertionError e) {
            history.add("a worker fails: " + e);
        }
    }

    private void act(Client worker, Delivery job) throws Exception {
        lastCallNs = System.nanoTime();
        List<Action> actions = script.jobs().get(job.body());
        int attempt = callCounts.merge(job.body(), 1, Integer::sum) - 1;
        Action action = attempt < actions.size() ? actions.get(attempt) : Action.ACK;
        for (int i = 0; action == Action.REPORT && i < Script.RESULT_COUNT; i++) {
            assertThat(worker.publish(RESULTS, "k", "result")).as("a confirm").isTrue();
        }
        if (action != Action.FORGET) {
            job.settler().settle(action == Action.REQUEUE ? Settlement.REQUEUE : Settlement.ACK);
        }
        workforce.finish(worker);
        history.add(job.body());
    }

    /** Waits until the history has its length, and the queue has no message that could still add to it. */
    void awaitEnd() {
        Eventually.holdsWithin(
                Duration.ofSeconds(90), () -> history.size() >= script.history().size());
        if (means != Means.OFFSETS && !Eventually.holdsWithin(Nodes.PATIENCE, this::isEmpty)) {
            history.add("messages stay in the queue");
        }
    }

    private boolean isEmpty() {
        if (means == Means.STREAMS) {
            return Reply.rows(nodes.read(0, tenant.path() + JOBS.path() + "/subscriptions"), "subscriptions").stream()
                    .map(subscription -> subscription.getLong("lag") + subscription.getLong("unacked"))
                    .toList()
                    .equals(List.of(0L));
        }
        JsonObject figures = nodes.read(0, tenant.path() + JOBS.path());
        return figures.getLong("in").equals(figures.getLong("out"));
    }

    /** From the first publish to the last call of a worker. */
    long seconds() {
        return TimeUnit.NANOSECONDS.toSeconds(lastCallNs - startNs);
    }

    void stop() {
        ended = true;
    }

    void close() throws Exception {
        for (Thread thread : threads) {
            thread.join();
        }
        for (Client worker : workers) {
            worker.close(true);
        }
        workforce.close();
        if (observer != null) {
            observer.close();
        }
    }
}
