package io.sluice.benchmark.chaos.protocols;

import static software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName.ALL;
import static software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName.APPROXIMATE_RECEIVE_COUNT;
import static software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName.MESSAGE_GROUP_ID;

import io.sluice.benchmark.drivers.SqsCredentials;
import io.sluice.benchmark.drivers.SqsSdk;
import io.sluice.local.LocalNode;
import java.net.URI;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;

/** The AWS SDK at a FIFO queue, which it creates. */
public final class SqsFifoClient implements ProtocolClient {
    private final SqsClient sqs;
    private String url = "";
    private List<Message> unacked = List.of();

    public SqsFifoClient(LocalNode node, TenantLogin login) {
        ProxyConfiguration direct =
                ProxyConfiguration.builder().useEnvironmentVariableValues(false).build();
        this.sqs = SqsSdk.builder(new SqsCredentials(URI.create(node.http()), login.accessKeyId(), login.secret()))
                .defaultsMode(DefaultsMode.LEGACY)
                .httpClientBuilder(Apache5HttpClient.builder().proxyConfiguration(direct))
                .overrideConfiguration(calls -> calls.apiCallTimeout(Duration.ofMillis(TIMEOUT_MS)))
                .build();
    }

    private String url() {
        if (url.isEmpty()) {
            Map<QueueAttributeName, String> fifo = Map.of(QueueAttributeName.FIFO_QUEUE, "true");
            url = sqs.createQueue(request -> request.queueName("sqs.fifo").attributes(fifo))
                    .queueUrl();
        }
        return url;
    }

    @Override
    public void publish(int number, String key, byte[] body) {
        sqs.sendMessage(request -> request.queueUrl(url())
                .messageGroupId(key)
                .messageDeduplicationId(String.valueOf(number))
                .messageBody(Base64.getEncoder().encodeToString(body)));
    }

    @Override
    public List<Consumed> receive() {
        unacked = sqs.receiveMessage(request -> request.queueUrl(url())
                        .maxNumberOfMessages(BATCH_COUNT)
                        .waitTimeSeconds(WAIT_MS / 1_000)
                        .visibilityTimeout(LEASE_MS / 1_000)
                        .messageSystemAttributeNames(ALL))
                .messages();
        return unacked.stream()
                .map(message -> new Consumed(
                        message.attributes().getOrDefault(MESSAGE_GROUP_ID, ""),
                        Base64.getDecoder().decode(message.body()),
                        Integer.parseInt(message.attributes().get(APPROXIMATE_RECEIVE_COUNT))))
                .toList();
    }

    @Override
    public boolean ack() {
        List<DeleteMessageBatchRequestEntry> entries = unacked.stream()
                .map(message -> DeleteMessageBatchRequestEntry.builder()
                        .id(message.messageId())
                        .receiptHandle(message.receiptHandle())
                        .build())
                .toList();
        return sqs.deleteMessageBatch(request -> request.queueUrl(url()).entries(entries))
                .failed()
                .isEmpty();
    }

    @Override
    public void close() {
        sqs.close();
    }
}
