package io.sluice.protocols.routing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Random steps around one durable queue, whose workers ack, return and reject messages, crash, and connect again.
 *
 * <p>A step ends when every confirmed message is ready, held, acked or a dead letter, and none is ready while the
 * consumer has room. At most one worker consumes. So no result depends on time, and a lost, repeated or stalled message
 * keeps its step from ending.
 */
final class BadDayScript implements AutoCloseable {
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(Long.getLong("sluice.test.patienceSeconds", 60));

    /** The queues that are tried. Each also has a dead-letter exchange, and a sibling that gets every message. */
    enum Kind {
        CLASSIC(Map.of()),
        DROP_HEAD(Map.of("x-max-length", 3)),
        REJECT_PUBLISH(Map.of("x-max-length", 3, "x-overflow", "reject-publish")),
        REJECT_PUBLISH_DLX(Map.of("x-max-length", 3, "x-overflow", "reject-publish-dlx")),
        MAX_BYTES(Map.of("x-max-length-bytes", 9)),
        /** A policy gives it its bound and its dead-letter exchange. */
        POLICY(Map.of("x-max-length", 5)),
        PRIORITIES(Map.of("x-max-priority", 20)),
        EXPIRING(Map.of("x-expires", 3_600_000)),
        /** Its dead letters come back through a queue with a TTL. */
        RETRY(Map.of()),
        QUORUM(Map.of("x-queue-type", "quorum")),
        QUORUM_PRIORITIES(Map.of("x-queue-type", "quorum")),
        DELIVERY_LIMIT(Map.of("x-queue-type", "quorum", "x-delivery-limit", 2)),
        /** Has one message at a time, which nobody acks. */
        POISON(Map.of("x-queue-type", "quorum", "x-delivery-limit", 2));

        private final Map<String, Object> arguments;

        Kind(Map<String, Object> arguments) {
            this.arguments = arguments;
        }
    }

    private final Vhost vhost;
    private final Kind kind;
    private final String queue;
    private final Random random;
    private final List<ScriptedWorker> workers = new ArrayList<>();
    private final BlockingQueue<Boolean> confirms = new LinkedBlockingQueue<>();
    private Channel channel;
    private int publishedCount;
    private int readyCount;

    /** The numbers of the messages that were returned and not seen since, in the order of their return. */
    private final List<Integer> returned = new ArrayList<>();

    /** Confirmed, and neither acked nor seen as a dead letter. */
    private int liveCount;

    BadDayScript(Vhost vhost, Kind kind, long seed) {
        this.vhost = vhost;
        this.kind = kind;
        this.queue = kind + "-" + seed;
        this.random = new Random(new SplittableRandom(queue.hashCode()).nextLong());
    }

    String declare() throws Exception {
        connect();
        Map<String, Object> arguments = new HashMap<>(kind.arguments);
        if (kind == Kind.POLICY) {
            JsonObject definition = JsonObject.of(
                    "max-length", 2, "dead-letter-exchange", "", "dead-letter-routing-key", queue + ".dead");
            vhost.put("policies/VHOST/" + queue, JsonObject.of("pattern", queue + "$", "definition", definition));
        } else {
            arguments.putAll(deadLettersTo(queue + (kind == Kind.RETRY ? ".wait" : ".dead")));
        }
        channel.queueDeclare(queue, true, false, false, arguments);
        channel.queueDeclare(queue + ".dead", true, false, false, null);
        channel.queueDeclare(queue + ".sibling", true, false, false, null);
        channel.queueBind(queue, "amq.direct", queue);
        channel.queueBind(queue + ".sibling", "amq.direct", queue);
        if (kind == Kind.RETRY) {
            Map<String, Object> waiting = new HashMap<>(deadLettersTo(queue));
            waiting.put("x-message-ttl", 1);
            channel.queueDeclare(queue + ".wait", true, false, false, waiting);
        }
        return "declare " + queue + outcome();
    }

    private static Map<String, Object> deadLettersTo(String target) {
        return Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", target);
    }

    private void connect() throws IOException {
        channel = vhost.connect().createChannel();
        channel.confirmSelect();
        channel.addConfirmListener((tag, multiple) -> confirms.add(true), (tag, multiple) -> confirms.add(false));
    }

    /** Returns what was done, and what the clients saw. */
    String next() throws Exception {
        int choice = random.nextInt(20);
        List<ScriptedWorker> holders =
                workers.stream().filter(worker -> !worker.held.isEmpty()).toList();
        if (kind == Kind.POISON ? liveCount == 0 : choice < 6 || liveCount < 2) {
            return publish() + outcome();
        } else if (choice < 9 || holders.isEmpty()) {
            return take() + outcome();
        }
        ScriptedWorker worker = holders.get(random.nextInt(holders.size()));
        return (choice < 16 ? settle(worker) : leave(worker)) + outcome();
    }

    private String publish() throws Exception {
        Integer priority = kind == Kind.PRIORITIES || kind == Kind.QUORUM_PRIORITIES
                ? List.of(0, 9, 10, 20, 200).get(random.nextInt(5))
                : null;
        AMQP.BasicProperties properties = new AMQP.BasicProperties.Builder()
                .deliveryMode(2)
                .messageId(String.valueOf(++publishedCount))
                .priority(priority)
                .build();
        String body = "m" + publishedCount + (priority == null ? "" : "p" + priority);
        channel.basicPublish("amq.direct", queue, properties, body.getBytes(UTF_8));
        boolean confirmed = Objects.requireNonNull(confirms.poll(PATIENCE_NS, TimeUnit.NANOSECONDS), "no confirm");
        liveCount += confirmed || kind == Kind.REJECT_PUBLISH_DLX ? 1 : 0;
        return "publish " + body + (confirmed ? "" : " refused");
    }

    private ScriptedWorker newWorker() throws IOException {
        ScriptedWorker worker = new ScriptedWorker(vhost, queue);
        workers.add(worker);
        return worker;
    }

    private String take() throws IOException {
        List<ScriptedWorker> idle = workers.stream()
                .filter(worker -> worker.held.isEmpty() && !worker.consumes())
                .toList();
        idle.forEach(ScriptedWorker::close);
        workers.removeAll(idle);
        Optional<ScriptedWorker> consumer =
                workers.stream().filter(ScriptedWorker::consumes).findAny();
        if (random.nextInt(3) == 0) {
            newWorker().get();
            return "get";
        } else if (consumer.isPresent()) {
            consumer.get().cancel();
            return "cancel";
        }
        int prefetch = 1 + random.nextInt(4);
        newWorker().consume(prefetch);
        return "consume " + prefetch;
    }

    private String settle(ScriptedWorker worker) throws IOException {
        int last = random.nextInt(worker.held.size());
        boolean multiple = random.nextInt(3) == 0;
        long tag = worker.held.get(last).getEnvelope().getDeliveryTag();
        List<GetResponse> settled = worker.held.subList(multiple ? 0 : last, last + 1);
        String how = List.of("ack", "requeue", "requeue", "reject").get(random.nextInt(4));
        if (how.equals("requeue") || kind == Kind.POISON) {
            how = mayReturn(settled, worker, false) ? "requeue" : "ack";
        }
        if (how.equals("ack")) {
            worker.channel.basicAck(tag, multiple);
            liveCount -= settled.size();
        } else {
            worker.channel.basicNack(tag, multiple, how.equals("requeue"));
        }
        // An ack has no answer, and must have arrived before a crash.
        worker.channel.queueDeclarePassive(queue);
        String done = how + " " + bodies(settled);
        settled.clear();
        return done;
    }

    private String leave(ScriptedWorker worker) throws Exception {
        String how =
                List.of("crash", "crash", "close channel", "close connection").get(random.nextInt(4));
        boolean acksFirst = !worker.held.isEmpty() && !mayReturn(worker.held, worker, true);
        if ((acksFirst || worker.held.isEmpty()) && worker.consumes()) {
            // No returned message would tell when the broker has noticed its end.
            worker.cancel();
        }
        if (acksFirst) {
            worker.channel.basicAck(0, true);
            worker.channel.queueDeclarePassive(queue);
            liveCount -= worker.held.size();
            worker.held.clear();
        }
        if (how.equals("crash")) {
            worker.crash();
        } else {
            if (how.equals("close channel")) {
                worker.channel.close();
            }
            worker.close();
        }
        workers.remove(worker);
        return how + " with " + bodies(worker.held);
    }

    /**
     * Notes a return, unless it meets a difference that {@code docs/reference/rabbitmq.md} lists: a full queue with a
     * waiting consumer, a quorum queue's order of returns, or the trial of a last attempt among other messages.
     */
    private boolean mayReturn(List<GetResponse> messages, ScriptedWorker from, boolean leaves) {
        List<Integer> numbers = messages.stream().map(BadDayScript::number).toList();
        List<Integer> all = Stream.concat(returned.stream(), numbers.stream()).toList();
        boolean inOrder = all.equals(all.stream().sorted().toList());
        boolean consumerWaits =
                workers.stream().anyMatch(worker -> worker == from ? worker.consumes() && !leaves : worker.hasRoom());
        boolean failedBefore =
                messages.stream().anyMatch(got -> got.getEnvelope().isRedeliver());
        boolean alike = switch (kind) {
            case DROP_HEAD, MAX_BYTES -> !consumerWaits || readyCount + numbers.size() <= 3;
            case POLICY -> !consumerWaits || readyCount + numbers.size() <= 2;
            case QUORUM -> inOrder;
            case QUORUM_PRIORITIES -> all.size() == 1;
            case DELIVERY_LIMIT -> inOrder && !(leaves && failedBefore);
            default -> true;
        };
        if (alike) {
            returned.addAll(numbers);
        }
        return alike;
    }

    private static int number(GetResponse got) {
        return Integer.parseInt(got.getProps().getMessageId());
    }

    /** Leaves one worker with unacked messages: a broker that stops ends its connections in any order. */
    String beforeRestart() throws Exception {
        StringBuilder seen = new StringBuilder();
        while (!workers.isEmpty()) {
            seen.append(leave(workers.get(0))).append(outcome()).append("; ");
        }
        // At its start, RabbitMQ cuts even a queue that rejects publishes down to its length.
        while (kind.arguments.containsKey("x-overflow") && liveCount > 3) {
            seen.append(note(channel.basicGet(queue, true))).append("; ");
            liveCount--;
        }
        if (kind.arguments.containsKey("x-delivery-limit")) {
            // Only RabbitMQ counts its own stop towards the limit.
            return seen.toString();
        }
        ScriptedWorker last = newWorker();
        last.consume(kind.arguments.containsKey("x-queue-type") ? Math.max(1, returned.size()) : 2);
        seen.append("consume").append(outcome());
        last.held.forEach(got -> returned.add(number(got)));
        return seen.toString();
    }

    String afterRestart() throws Exception {
        close();
        connect();
        return "restart" + outcome();
    }

    /** Takes all that is left in the queue and in its sibling. */
    String finish() throws Exception {
        newWorker().consume(1_000);
        String rest = outcome();
        return "finish" + rest + ", sibling " + bodies(drain(queue + ".sibling"));
    }

    private List<GetResponse> drain(String from) throws IOException {
        List<GetResponse> all = new ArrayList<>();
        for (int left = channel.queueDeclarePassive(from).getMessageCount(); left > 0; left--) {
            all.add(channel.basicGet(from, true));
        }
        return all;
    }

    /** Messages only leave the queue meanwhile, or enter it unseen. It is counted last, so none counts twice. */
    private String outcome() throws Exception {
        List<String> delivered = new ArrayList<>();
        List<String> dead = new ArrayList<>();
        String[] seen = {""};
        boolean ended = Eventually.holdsWithin(Duration.ofNanos(PATIENCE_NS), () -> {
            workers.forEach(worker -> worker.collect().forEach(got -> delivered.add(note(got))));
            drain(queue + ".dead").forEach(got -> dead.add(note(got)));
            int heldCount =
                    workers.stream().mapToInt(worker -> worker.held.size()).sum();
            AMQP.Queue.DeclareOk now = channel.queueDeclarePassive(queue);
            seen[0] =
                    " -> " + delivered + (dead.isEmpty() ? "" : ", dead " + dead) + ", ready " + now.getMessageCount();
            if (now.getMessageCount() + heldCount + dead.size() == liveCount
                    && (now.getMessageCount() == 0 || workers.stream().noneMatch(ScriptedWorker::hasRoom))) {
                liveCount -= dead.size();
                readyCount = now.getMessageCount();
                return true;
            }
            seen[0] += ", held " + heldCount + " of " + liveCount;
            return false;
        });
        if (!ended) {
            throw new IOException("stuck" + seen[0]);
        }
        return seen[0];
    }

    private static List<String> bodies(List<GetResponse> messages) {
        return messages.stream().map(got -> new String(got.getBody(), UTF_8)).toList();
    }

    private String note(GetResponse got) {
        returned.remove((Integer) number(got));
        Map<String, Object> headers = got.getProps().getHeaders();
        return new String(got.getBody(), UTF_8)
                + (got.getEnvelope().isRedeliver() ? " again" : "")
                + (headers == null || headers.isEmpty() ? "" : " " + SeededScript.plain(headers));
    }

    @Override
    public void close() {
        workers.forEach(ScriptedWorker::close);
        workers.clear();
        if (channel != null) {
            channel.getConnection().abort(60_000);
        }
    }
}
