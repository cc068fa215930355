package io.sluice.benchmark.adapters;

import jakarta.jms.BytesMessage;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One producer and one consumer of Qpid JMS, each on its own connection. Messages are persistent and have 256 B. */
final class JmsLoad implements CompletionListener {
    private static final int BODY_BYTES = 256;
    private static final int MOST_UNCONSUMED = 5_000;
    private static final int PATIENCE_S = 60;

    /** How messages are sent. */
    enum Sends {
        ASYNCHRONOUS(1),
        SYNCHRONOUS(1),
        TRANSACTIONS_OF_10(10);

        private final int batch;

        Sends(int batch) {
            this.batch = batch;
        }
    }

    private final Sends sends;
    private final Semaphore room = new Semaphore(MOST_UNCONSUMED);
    private final Semaphore confirms = new Semaphore(0);
    private volatile @Nullable Exception failure;
    private int receivedCount;

    /** @param count of messages that were confirmed and consumed */
    record Moved(int count, double perSecond) {}

    JmsLoad(Sends sends) {
        this.sends = sends;
    }

    Moved run(ConnectionFactory broker, int seconds) throws JMSException, InterruptedException {
        int mode = sends.batch > 1 ? Session.SESSION_TRANSACTED : Session.AUTO_ACKNOWLEDGE;
        try (Connection in = broker.createConnection();
                Connection out = broker.createConnection()) {
            Session consuming = in.createSession(mode);
            Session producing = out.createSession(mode);
            Queue queue = consuming.createQueue("bench");
            consuming.createConsumer(queue).setMessageListener(message -> consumed(consuming));
            in.start();
            MessageProducer producer = producing.createProducer(queue);
            long startNs = System.nanoTime();
            int count = 0;
            for (; System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(seconds); count += sends.batch) {
                take(room, sends.batch);
                send(producing, producer);
            }
            take(room, MOST_UNCONSUMED);
            take(confirms, sends == Sends.ASYNCHRONOUS ? count : 0);
            return new Moved(count, count * 1e9 / (System.nanoTime() - startNs));
        }
    }

    private void send(Session session, MessageProducer producer) throws JMSException {
        for (int i = 0; i < sends.batch; i++) {
            BytesMessage message = session.createBytesMessage();
            message.writeBytes(new byte[BODY_BYTES]);
            if (sends == Sends.ASYNCHRONOUS) {
                producer.send(message, this);
            } else {
                producer.send(message);
            }
        }
        if (sends.batch > 1) {
            session.commit();
        }
    }

    private void consumed(Session session) {
        try {
            if (++receivedCount % sends.batch == 0 && sends.batch > 1) {
                session.commit();
            }
            room.release();
        } catch (JMSException e) {
            failure = e;
        }
    }

    private void take(Semaphore from, int count) throws InterruptedException {
        if (failure != null || !from.tryAcquire(count, PATIENCE_S, TimeUnit.SECONDS)) {
            throw new IllegalStateException("messages were refused or did not arrive", failure);
        }
    }

    @Override
    public void onCompletion(Message message) {
        confirms.release();
    }

    @Override
    public void onException(Message message, Exception exception) {
        failure = exception;
    }
}
