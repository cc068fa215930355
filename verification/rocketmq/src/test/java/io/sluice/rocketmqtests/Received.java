package io.sluice.rocketmqtests;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyContext;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.common.message.MessageExt;

/** Collects what push consumers get. Safe for any thread. */
final class Received implements MessageListenerConcurrently {
    final BlockingQueue<MessageExt> messages = new LinkedBlockingQueue<>();

    static String text(MessageExt message) {
        return new String(message.getBody(), UTF_8);
    }

    @Override
    public ConsumeConcurrentlyStatus consumeMessage(List<MessageExt> batch, ConsumeConcurrentlyContext context) {
        messages.addAll(batch);
        return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
    }

    MessageExt next() throws InterruptedException {
        MessageExt next = messages.poll(40, TimeUnit.SECONDS);
        assertThat(next).as("the next message").isNotNull();
        return next;
    }

    List<String> texts(int count) throws InterruptedException {
        List<String> texts = new ArrayList<>();
        while (texts.size() < count) {
            texts.add(text(next()));
        }
        return texts;
    }
}
