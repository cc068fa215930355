package io.sluice.benchmark.isolation.attack;

import static io.sluice.benchmark.isolation.attack.RawKafka.framed;
import static io.sluice.benchmark.isolation.attack.RawKafka.head;
import static io.sluice.benchmark.isolation.attack.RawKafka.text;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Sends small requests that are slow to apply: each fetches the offsets of a group with 500 open transactions. */
final class OffsetFetches implements Attack {
    private static final int OFFSET_FETCH = 9;
    private static final int API_VERSIONS = 18;
    private static final int INIT_PRODUCER_ID = 22;
    private static final int ADD_OFFSETS_TO_TXN = 25;
    private static final int TXN_OFFSET_COMMIT = 28;
    private static final int CONNECTION_COUNT = 50;
    private static final int TRANSACTION_COUNT = 500;
    private static final int PARTITION_COUNT = 50;
    private static final int TRANSACTION_TIMEOUT_MS = 900_000;
    private static final int MAX_ATTEMPTS = 40;
    private static final int RETRY_MS = 250;
    private static final String CONSUMER_GROUP = "busy";

    /** The producer's id and epoch end the response to InitProducerId, and follow its error code. */
    private static final int WRITER_BYTES = 10;

    private final Target target;
    private final Herd links = new Herd(CONNECTION_COUNT);
    private final ByteBuffer fetchAll =
            framed(text(head(OFFSET_FETCH, 3), CONSUMER_GROUP).writeInt(-1));
    private boolean answered;

    OffsetFetches(Target target) {
        this.target = target;
    }

    private static String topic(Target target) {
        return target.queue() + "-topic";
    }

    static void prepare(Target target) throws IOException, InterruptedException {
        String path = "/v1/tenants/" + target.self().name() + "/groups/" + Order.GROUP + "/queues/" + topic(target);
        var unused = new Operator(target.order())
                .ask("PUT", path, "{\"form\":\"stream\",\"partitions\":" + PARTITION_COUNT + "}");
        int number = 0;
        for (int attempt = 1; number < TRANSACTION_COUNT; attempt++) {
            try (RawLink link = RawKafka.open(target, framed(head(API_VERSIONS, 0)))) {
                link.flush();
                link.awaitAnswer();
                while (number < TRANSACTION_COUNT) {
                    stage(target, link, "p" + number);
                    number++;
                }
            } catch (IOException refused) {
                // The topic may not be ready yet, or another node may be the coordinator.
                if (attempt == MAX_ATTEMPTS) {
                    throw refused;
                }
                Thread.sleep(RETRY_MS);
            }
        }
    }

    private static void stage(Target target, RawLink link, String name) throws IOException {
        byte[] writer =
                ask(target, link, text(head(INIT_PRODUCER_ID, 1), name).writeInt(TRANSACTION_TIMEOUT_MS), WRITER_BYTES);
        ask(target, link, text(text(head(ADD_OFFSETS_TO_TXN, 1), name).writeBytes(writer), CONSUMER_GROUP), 0);
        ByteBuf commit =
                text(text(head(TXN_OFFSET_COMMIT, 1), name), CONSUMER_GROUP).writeBytes(writer);
        text(commit.writeInt(1), topic(target)).writeInt(PARTITION_COUNT);
        for (int partition = 0; partition < PARTITION_COUNT; partition++) {
            text(commit.writeInt(partition).writeLong(0), "");
        }
        ask(target, link, commit, 0);
    }

    /** Returns the bytes that follow the response's last error code. The response is small, and arrives in one read. */
    private static byte[] ask(Target target, RawLink link, ByteBuf request, int tailBytes) throws IOException {
        link.send(framed(request));
        link.awaitAnswer();
        ByteBuffer response = target.scratch().flip();
        short error =
                response.position(response.limit() - tailBytes - Short.BYTES).getShort();
        if (error != 0) {
            throw new IOException("The node refused a step of a transaction with Kafka's error " + error + ".");
        }
        byte[] tail = new byte[tailBytes];
        response.get(tail);
        return tail;
    }

    @Override
    public boolean strike() throws IOException {
        if (!links.isFull()) {
            links.add(RawKafka.open(target, fetchAll.duplicate()));
            return true;
        }
        answered = false;
        target.tally().add("closed by the node", links.tend(CONNECTION_COUNT, this::fetchAgain));
        return answered;
    }

    private void fetchAgain(RawLink link) throws IOException {
        if (link.flush() && link.skim()) {
            answered = true;
            ByteBuffer response = target.scratch();
            target.tally().add(response.get(response.position() - 1) == 0 ? "fetches" : "refused fetches");
            link.send(fetchAll.duplicate());
        }
    }

    @Override
    public void close() {
        links.close();
    }
}
