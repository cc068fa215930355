package io.sluice.benchmark.singlemessages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sluice.benchmark.brokers.NatsBroker;
import io.sluice.benchmark.nodes.ClientLoop;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** One account of NATS for each tenant, with a JetStream work queue in files and a durable push consumer. */
final class NatsTenants implements TenantBroker {
    private static final String STREAM = """
            {"name": "q", "subjects": ["q"], "retention": "workqueue", "storage": "file", "num_replicas": %s}""";
    private static final String CONSUMER = """
            {"stream_name": "q",
             "config": {"durable_name": "c", "deliver_subject": "deliveries", "ack_policy": "explicit"}}""";
    private static final String RESPONSES = "responses";
    private static final byte[] ACK = {};
    private static final int MAX_ATTEMPTS = 60;

    private final NatsBroker broker;
    private final TenantLoad load;
    private final Vertx vertx = ClientLoop.start();
    private final NetClient client = vertx.createNetClient();
    private final List<NatsSocket> producers = new ArrayList<>();

    /** Takes the broker over. */
    NatsTenants(NatsBroker broker, TenantLoad load) throws IOException, InterruptedException {
        this.broker = broker;
        this.load = load;
        for (int i = 0; i < load.tenantCount(); i++) {
            int tenant = i;
            NatsSocket consumer = connect(tenant, tenant + 1, "deliveries");
            consumer.receiveWith((ackSubject, body) -> {
                load.received(tenant, ByteBuffer.wrap(body.getBytes()));
                consumer.publish(ackSubject, "", ACK);
            });
            NatsSocket producer = connect(tenant, tenant, RESPONSES);
            request(producer, "$JS.API.STREAM.CREATE.q", STREAM.formatted(broker.nodeCount()));
            request(producer, "$JS.API.CONSUMER.DURABLE.CREATE.q.c", CONSUMER);
            producer.receiveWith((none, body) -> confirmed(body.toString()));
            producers.add(producer);
        }
    }

    private void confirmed(String response) {
        if (isError(response)) {
            load.answered(new IOException("NATS responded " + response));
        } else if (!response.contains("io.nats.jetstream.api")) {
            // A late response to a repeated request of the set-up is no confirm.
            load.answered(null);
        }
    }

    private static boolean isError(String response) {
        return response.contains("\"error\"");
    }

    private NatsSocket connect(int tenant, int node, String subject) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return client.connect(broker.port(node), "127.0.0.1")
                        .map(socket -> new NatsSocket(socket, "t" + tenant, subject, load::failed))
                        .toCompletionStage()
                        .toCompletableFuture()
                        .get();
            } catch (ExecutionException notListening) {
                if (attempt == MAX_ATTEMPTS) {
                    throw new IOException("NATS did not start: see its log in --folder", notListening);
                }
                Thread.sleep(200);
            }
        }
    }

    /** Retries, since a cluster that is forming rejects or ignores requests. */
    private static void request(NatsSocket socket, String subject, String json)
            throws IOException, InterruptedException {
        BlockingQueue<String> responses = new LinkedBlockingQueue<>();
        socket.receiveWith((none, body) -> responses.add(body.toString()));
        for (int attempt = 1; ; attempt++) {
            socket.publish(subject, RESPONSES, json.getBytes(UTF_8));
            String response = responses.poll(2, TimeUnit.SECONDS);
            if (response != null && !isError(response)) {
                return;
            } else if (attempt == MAX_ATTEMPTS) {
                throw new IOException("NATS responded to " + subject + " with " + response);
            }
            Thread.sleep(500);
        }
    }

    @Override
    public String terms() {
        return "JetStream confirms from the page cache, without fsync. A minimal client acks each message.";
    }

    @Override
    public List<ProcessHandle> processes() {
        return broker.processes();
    }

    @Override
    public void send(int tenant, byte[] body) {
        producers.get(tenant).publish("q", RESPONSES, body);
    }

    @Override
    public void close() throws IOException {
        vertx.close().await();
        broker.close();
    }
}
