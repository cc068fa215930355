import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.remoting.RPCHook;

/**
 * Loads a broker through RocketMQ's Java client. It has its own JVM, since that client needs an older Netty than
 * Sluice.
 *
 * <p>Arguments: the address, the access key, the secret, and the number of threads for single sends. An input line is a
 * topic and a number of seconds. The topic names the load: {@code single}, {@code batches} or {@code end-to-end}. The
 * response is "moved", the confirmed messages, the nanoseconds, and the failed sends. A lost message ends the JVM.
 */
final class RocketMqLoad {
    private static final int BODY_BYTES = 256;
    private static final int BATCH_COUNT = 100;
    private static final int BATCH_THREAD_COUNT = 8;
    private static final long DRAIN_TIMEOUT_MS = 120_000;
    private static final String END_TO_END = "end-to-end";

    private final DefaultMQProducer producer;
    private final int threadCount;
    private final AtomicInteger lastNumber = new AtomicInteger();
    /** The messages of {@link #END_TO_END} by their numbers. Both sets are guarded by this object. */
    private final BitSet confirmed = new BitSet();

    private final BitSet received = new BitSet();

    private RocketMqLoad(String address, RPCHook signer, int threadCount) throws MQClientException {
        this.threadCount = threadCount;
        producer = new DefaultMQProducer("bench-producers", signer);
        producer.setNamesrvAddr(address);
        producer.start();
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("bench-consumers", signer);
        consumer.setNamesrvAddr(address);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(END_TO_END, "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            messages.forEach(message -> mark(received, message));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
    }

    public static void main(String[] arguments) {
        try {
            RPCHook signer = new AclClientRPCHook(new SessionCredentials(arguments[1], arguments[2]));
            RocketMqLoad load = new RocketMqLoad(arguments[0], signer, Integer.parseInt(arguments[3]));
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                load.run(line.split(" ")[0], Integer.parseInt(line.split(" ")[1]));
            }
        } catch (Exception e) {
            e.printStackTrace();
        }
        Runtime.getRuntime().halt(0);
    }

    private void run(String topic, int seconds) throws InterruptedException {
        AtomicLong confirmedCount = new AtomicLong();
        AtomicLong failureCount = new AtomicLong();
        long startNs = System.nanoTime();
        Runnable sender = () -> {
            while (System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(seconds)) {
                try {
                    confirmedCount.addAndGet(send(topic));
                } catch (Exception e) {
                    if (failureCount.getAndIncrement() == 0) {
                        System.err.println("A send has failed: " + e);
                    }
                }
            }
        };
        List<Thread> threads = Stream.generate(() -> new Thread(sender))
                .limit(topic.equals("batches") ? BATCH_THREAD_COUNT : threadCount)
                .toList();
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }
        awaitConsumer();
        System.out.println("moved " + confirmedCount + " " + (System.nanoTime() - startNs) + " " + failureCount);
    }

    /** Returns the number of confirmed messages. */
    private int send(String topic) throws Exception {
        if (topic.equals("batches")) {
            check(producer.send(
                    Stream.generate(() -> message(topic, 0)).limit(BATCH_COUNT).toList()));
            return BATCH_COUNT;
        }
        Message message = message(topic, topic.equals(END_TO_END) ? lastNumber.incrementAndGet() : 0);
        check(producer.send(message));
        if (topic.equals(END_TO_END)) {
            mark(confirmed, message);
        }
        return 1;
    }

    private static Message message(String topic, int number) {
        return new Message(topic, ByteBuffer.allocate(BODY_BYTES).putInt(number).array());
    }

    private static void check(SendResult result) {
        if (result.getSendStatus() != SendStatus.SEND_OK) {
            throw new IllegalStateException("The status is " + result.getSendStatus());
        }
    }

    private synchronized void mark(BitSet numbers, Message message) {
        numbers.set(ByteBuffer.wrap(message.getBody()).getInt());
    }

    private void awaitConsumer() throws InterruptedException {
        long startMs = System.currentTimeMillis();
        while (missingCount() > 0) {
            if (System.currentTimeMillis() - startMs > DRAIN_TIMEOUT_MS) {
                throw new IllegalStateException(missingCount() + " confirmed messages have not arrived.");
            }
            Thread.sleep(5);
        }
    }

    private synchronized int missingCount() {
        confirmed.andNot(received);
        return confirmed.cardinality();
    }
}
