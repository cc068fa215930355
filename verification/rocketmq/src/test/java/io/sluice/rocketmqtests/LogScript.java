package io.sluice.rocketmqtests;

import io.sluice.testsupport.Eventually;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.consumer.PullStatus;
import org.apache.rocketmq.client.consumer.store.ReadOffsetType;
import org.apache.rocketmq.client.consumer.store.RemoteBrokerOffsetStore;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageClientIDSetter;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/** Sends in each way, pulls with and without tags, searches by time, and commits offsets. */
@SuppressWarnings("deprecation") // See ScriptClients.
final class LogScript implements BrokerScript {
    private static final int STEP_COUNT = 150;

    private final ScriptClients clients;
    private final Random random;
    /** The ids that the producer was given, by the names of their messages. */
    private final Map<String, String> ids = new HashMap<>();
    /** Times between two sends. */
    private final List<Long> marksMs = new ArrayList<>();

    private final long[] depths = new long[ScriptClients.QUEUE_COUNT];
    private final long startMs = System.currentTimeMillis();

    LogScript(ScriptClients clients, Random random) {
        this.clients = clients;
        this.random = random;
    }

    @Override
    public void play() throws Exception {
        List<MessageQueue> queues = clients.queues(clients.topic);
        clients.note("queues " + queues.stream().map(MessageQueue::getQueueId).toList());
        mark();
        readEmpty(queues.get(0));
        for (int step = 0; step < STEP_COUNT; step++) {
            MessageQueue queue = queues.get(random.nextInt(queues.size()));
            clients.note("step " + step + " on queue " + queue.getQueueId());
            switch (depths[queue.getQueueId()] == 0 ? 0 : random.nextInt(10)) {
                case 0, 1 -> send(queue);
                case 2 -> sendBatch(queue);
                case 3 -> wakeLongPoll(queue);
                case 4, 5 -> pull(queue, random.nextLong(depths[queue.getQueueId()] + 3), 1 + random.nextInt(12));
                case 6 -> pullTags(queue);
                case 7 -> mark();
                case 8 -> search(queue);
                default -> commit(queue);
            }
        }
    }

    private void readEmpty(MessageQueue queue) throws Exception {
        pull(queue, 0, 1);
        pull(queue, 5, 1);
        search(queue);
        clients.note("a new group on an empty queue: " + offsets().readOffset(queue, ReadOffsetType.READ_FROM_STORE));
    }

    private Message draw() {
        String name = "m" + ids.size();
        ids.put(name, "");
        return clients.draw(random, name);
    }

    private void send(MessageQueue queue) throws Exception {
        Message message = draw();
        String name = ScriptClients.nameOf(message);
        switch (random.nextInt(3)) {
            case 0 -> noteSent(clients.producer.send(message, queue));
            case 1 -> noteSent(sendAsynchronously(message, queue));
            default -> clients.producer.sendOneway(message, queue);
        }
        ids.put(name, MessageClientIDSetter.getUniqID(message));
        awaitStored(queue, 1);
    }

    private SendResult sendAsynchronously(Message message, MessageQueue queue) throws Exception {
        CompletableFuture<SendResult> result = new CompletableFuture<>();
        clients.producer.send(message, queue, new SendCallback() {
            @Override
            public void onSuccess(SendResult sent) {
                result.complete(sent);
            }

            @Override
            public void onException(Throwable cause) {
                result.completeExceptionally(cause);
            }
        });
        return result.get();
    }

    private void sendBatch(MessageQueue queue) throws Exception {
        List<Message> batch =
                Stream.generate(this::draw).limit(1 + random.nextInt(8)).toList();
        noteSent(clients.producer.send(batch, queue));
        batch.forEach(each -> ids.put(ScriptClients.nameOf(each), MessageClientIDSetter.getUniqID(each)));
        awaitStored(queue, batch.size());
    }

    private void noteSent(SendResult sent) {
        clients.note("%s in queue %d at %d, with %d positions"
                .formatted(
                        sent.getSendStatus(),
                        sent.getMessageQueue().getQueueId(),
                        sent.getQueueOffset(),
                        Stream.of(sent.getOffsetMsgId().split(",")).distinct().count()));
    }

    private void awaitStored(MessageQueue queue, int count) throws Exception {
        depths[queue.getQueueId()] += count;
        Eventually.holds("the sent messages", () -> clients.puller.maxOffset(queue) >= depths[queue.getQueueId()]);
        clients.note("offsets " + clients.puller.minOffset(queue) + " to " + clients.puller.maxOffset(queue));
    }

    private void wakeLongPoll(MessageQueue queue) throws Exception {
        long end = depths[queue.getQueueId()];
        FutureTask<PullResult> poll = new FutureTask<>(() -> clients.puller.pullBlockIfNotFound(queue, "*", end, 8));
        new Thread(poll, "long-poll").start();
        send(queue);
        notePulled("the long poll", poll.get());
    }

    /** A broker may return fewer messages than it has, so the rest is pulled too. */
    private void pull(MessageQueue queue, long offset, int maxCount) throws Exception {
        PullResult result = clients.puller.pull(queue, "*", offset, maxCount);
        List<MessageExt> found = new ArrayList<>();
        while (result.getPullStatus() == PullStatus.FOUND) {
            found.addAll(result.getMsgFoundList());
            if (found.size() >= maxCount || result.getNextBeginOffset() >= result.getMaxOffset()) {
                result.setMsgFoundList(found);
                break;
            }
            result = clients.puller.pull(queue, "*", result.getNextBeginOffset(), maxCount - found.size());
        }
        notePulled("pull " + maxCount + " from " + offset, result);
    }

    private void notePulled(String what, PullResult result) {
        clients.note("%s: %s, next %d, offsets %d to %d"
                .formatted(
                        what,
                        result.getPullStatus(),
                        result.getNextBeginOffset(),
                        result.getMinOffset(),
                        result.getMaxOffset()));
        if (result.getPullStatus() == PullStatus.FOUND) {
            result.getMsgFoundList().forEach(this::noteMessage);
        }
    }

    private void noteMessage(MessageExt message) {
        boolean timesFit = startMs <= message.getBornTimestamp()
                && message.getBornTimestamp() <= message.getStoreTimestamp()
                && message.getStoreTimestamp() <= System.currentTimeMillis();
        clients.note("%d at %d: %s, %d retries, the producer's id: %s, times fit: %s"
                .formatted(
                        message.getQueueId(),
                        message.getQueueOffset(),
                        ScriptClients.describe(message),
                        message.getReconsumeTimes(),
                        message.getMsgId().equals(ids.get(ScriptClients.nameOf(message))),
                        timesFit));
    }

    /** Two of the tags have the same hash code, by which RocketMQ filters. */
    private void pullTags(MessageQueue queue) throws Exception {
        String tags = random.ints(1 + random.nextInt(2), 0, ScriptClients.TAGS.size())
                .mapToObj(ScriptClients.TAGS::get)
                .collect(Collectors.joining(" || "));
        long offset = random.nextLong(depths[queue.getQueueId()]);
        clients.note("pull " + tags + " from " + offset);
        clients.drain(queue, MessageSelector.byTag(tags), offset).forEach(this::noteMessage);
    }

    private void mark() throws Exception {
        long markMs = System.currentTimeMillis() + 2;
        Eventually.holds("the clock", () -> System.currentTimeMillis() > markMs);
        marksMs.add(markMs);
    }

    private void search(MessageQueue queue) throws Exception {
        int mark = random.nextInt(marksMs.size());
        clients.note("mark %d is at %d, the first day at %d, tomorrow at %d"
                .formatted(
                        mark,
                        clients.puller.searchOffset(queue, marksMs.get(mark)),
                        clients.puller.searchOffset(queue, 1),
                        clients.puller.searchOffset(queue, startMs + TimeUnit.DAYS.toMillis(1))));
    }

    private void commit(MessageQueue queue) throws Exception {
        long offset = random.nextLong(depths[queue.getQueueId()] + 1);
        clients.note("the group is at " + offsets().readOffset(queue, ReadOffsetType.READ_FROM_STORE));
        offsets().updateConsumeOffsetToBroker(queue, offset, false);
        clients.note("after its commit of " + offset + ", it is at "
                + offsets().readOffset(queue, ReadOffsetType.READ_FROM_STORE));
    }

    /** The consumer's own store would also commit by a timer. */
    private RemoteBrokerOffsetStore offsets() {
        return new RemoteBrokerOffsetStore(
                clients.producer.getDefaultMQProducerImpl().getMqClientFactory(), clients.puller.getConsumerGroup());
    }
}
