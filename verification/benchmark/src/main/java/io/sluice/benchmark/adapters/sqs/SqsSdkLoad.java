package io.sluice.benchmark.adapters.sqs;

import io.sluice.benchmark.drivers.SqsCredentials;
import io.sluice.benchmark.drivers.SqsSdk;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;

/** Sends, receives and deletes messages of one queue through the AWS SDK for Java, with its default settings. */
final class SqsSdkLoad implements AutoCloseable {
    private static final int BATCH = 10;

    private final SqsClient sqs;
    private final String url;
    private final int requests;
    private final String body;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong deleted = new AtomicLong();

    /** @param requests at a time, each on a thread of its own */
    SqsSdkLoad(SqsCredentials access, int requests, int sizeBytes) {
        this.sqs = SqsSdk.builder(access).build();
        this.url = sqs.createQueue(request -> request.queueName("sdk")).queueUrl();
        this.requests = requests;
        this.body = "x".repeat(sizeBytes);
    }

    /** Sends one message at a time. @return the time that each took, in ns */
    Histogram sendAlone(long forNs) {
        Histogram times = new Histogram(3);
        for (long startNs = System.nanoTime(); System.nanoTime() - startNs < forNs; ) {
            long sendNs = System.nanoTime();
            sqs.sendMessage(request -> request.queueUrl(url).messageBody(body));
            times.recordValue(System.nanoTime() - sendNs);
            sent.incrementAndGet();
        }
        drain();
        return times;
    }

    /** Each thread sends ten messages, receives ten and deletes them, in a loop. @return messages that passed */
    long passBatches(long forNs) throws Exception {
        List<SendMessageBatchRequestEntry> entries = IntStream.range(0, BATCH)
                .mapToObj(i -> SendMessageBatchRequestEntry.builder()
                        .id("m" + i)
                        .messageBody(body)
                        .build())
                .toList();
        long before = deleted.get();
        long startNs = System.nanoTime();
        Callable<Object> loop = Executors.callable((Runnable) () -> {
            while (System.nanoTime() - startNs < forNs) {
                sent.addAndGet(
                        sqs.sendMessageBatch(request -> request.queueUrl(url).entries(entries))
                                .successful()
                                .size());
                receiveAndDelete();
            }
        });
        for (Future<Object> each : threads.invokeAll(Collections.nCopies(requests, loop))) {
            each.get();
        }
        drain();
        return deleted.get() - before;
    }

    private void drain() {
        boolean more = true;
        while (more) {
            more = receiveAndDelete();
        }
        if (deleted.get() != sent.get()) {
            throw new IllegalStateException(deleted + " messages were received, but " + sent + " sent");
        }
    }

    /** @return whether there was a message */
    private boolean receiveAndDelete() {
        List<DeleteMessageBatchRequestEntry> entries =
                sqs.receiveMessage(request -> request.queueUrl(url).maxNumberOfMessages(BATCH)).messages().stream()
                        .map(message -> DeleteMessageBatchRequestEntry.builder()
                                .id(message.messageId())
                                .receiptHandle(message.receiptHandle())
                                .build())
                        .toList();
        if (!entries.isEmpty()) {
            deleted.addAndGet(
                    sqs.deleteMessageBatch(request -> request.queueUrl(url).entries(entries))
                            .successful()
                            .size());
        }
        return !entries.isEmpty();
    }

    @Override
    public void close() {
        threads.shutdownNow();
        sqs.close();
    }
}
