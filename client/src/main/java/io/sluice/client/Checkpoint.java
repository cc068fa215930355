package io.sluice.client;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Message;
import io.sluice.protocol.Names;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Stores how far a program has copied some input, atomically with the messages that it has published. With it, the
 * program publishes that input exactly once, however long it is down. The checkpoint is a text value in a state queue,
 * which keeps the latest message of each message key. Its id is the message key.
 *
 * <p>One client at a time owns the checkpoint: it has the current value as an unacked message. Each transaction acks
 * that message and publishes the next value. The server therefore refuses the transactions of a former owner.
 *
 * <p>Each wait for the server lasts up to a minute, not counting the time in which the server delays the client.
 * Methods throw {@link SluiceException}. After a failure, unless {@link #isHeld} is true, close the checkpoint and open
 * it again: its value shows whether the last transaction was stored. <em>Confined to:</em> one thread at a time.
 */
public final class Checkpoint implements AutoCloseable {
    /** The maximum number of messages in one transaction, not counting the checkpoint's value. */
    public static final int MAX_MESSAGES = 1_023;

    private static final long WAIT_MS = 60_000;
    private static final long POLL_MS = 200;

    /** The error codes which prove that nothing of a transaction was stored. */
    private static final Set<ErrorCode> REFUSALS =
            Set.of(ErrorCode.QUOTA_EXCEEDED, ErrorCode.THROTTLED, ErrorCode.TOO_LARGE, ErrorCode.FORBIDDEN);

    private final SluiceClient client;
    private final String queue;
    private final String id;
    private final BlockingQueue<Delivery> arrivals = new LinkedBlockingQueue<>();
    private final Consumer consumer;
    private final CompletableFuture<Void> ended;
    private @Nullable Delivery ownedValue;
    private @Nullable Delivery acked;
    private @Nullable CompletableFuture<Confirmation> outcome;

    /** The body of the checkpoint's message: a token that is unique to one write, a space, and the value. */
    private String stored = "";

    private Checkpoint(SluiceClient client, String queue, String id, String filter) {
        this.client = client;
        this.queue = queue;
        this.id = id;
        ConsumerOptions alone = ConsumerOptions.DEFAULT
                .withPrefetch(2, 0)
                .withCallbacksOnEventLoop(true)
                .withSubscription(id)
                .withFilter(filter)
                .withExclusive(true);
        this.consumer = client.consumer(queue, alone, arrivals::add);
        this.ended = consumer.ended();
    }

    /**
     * Creates a checkpoint with an empty value, and returns its id. Store the id with your input before you publish any
     * of the input.
     *
     * @param queue {@code group/queue} of a state queue
     * @param prefix a readable name of at most 40 characters, with which the id begins
     */
    public static String create(SluiceClient client, String queue, String prefix) throws InterruptedException {
        String id = prefix + "." + token();
        String problem = Names.problem("checkpoint id", id);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        confirm(
                client,
                client.transaction()
                        .publish(queue, Message.of(token() + " ").withKey(id))
                        .commit());
        return id;
    }

    /**
     * Recreates a checkpoint with an empty value, if a restore or a purge has removed it from the queue.
     *
     * @return whether the checkpoint was missing
     * @throws SluiceException {@code ALREADY_EXISTS} while another client has the checkpoint open
     */
    public static boolean createIfGone(SluiceClient client, String queue, String id) throws InterruptedException {
        try (Checkpoint probe = new Checkpoint(client, queue, id, id + ".#")) {
            Delivery next = probe.arrivals.poll(POLL_MS, TimeUnit.MILLISECONDS);
            if (next != null && next.key().equals(id)) {
                return false;
            }
            requireUndivided(client, queue, id);
            // A state queue delivers its message keys in rotation. So a checkpoint that exists arrives before another
            // key has arrived three times.
            String marker = id + ".probe";
            for (int turn = 0; turn < 3 && (next == null || !next.key().equals(id)); turn++) {
                confirm(
                        client,
                        acking(client, next)
                                .publish(queue, Message.of("?").withKey(marker))
                                .commit());
                next = probe.nextAfter(next);
            }
            boolean gone = next != null && next.key().equals(marker);
            Transaction last =
                    acking(client, next).publish(queue, Message.of("").withKey(marker));
            confirm(
                    client,
                    (gone ? last.publish(queue, Message.of(token() + " ").withKey(id)) : last).commit());
            return gone;
        }
    }

    /** Throws if the queue has partitions, because message keys are delivered in rotation only within a partition. */
    private static void requireUndivided(SluiceClient client, String queue, String id) {
        if (Partitions.numberIn(QueueAddress.of(queue).group()) != Partitions.ALL) {
            return;
        }
        try {
            client.consumer(Partitions.queue(queue, 1), ConsumerOptions.DEFAULT.withFilter(id), Delivery::ack)
                    .close();
        } catch (SluiceException e) {
            if (e.code() == ErrorCode.NOT_FOUND) {
                return;
            }
            throw e;
        }
        throw new SluiceException(
                ErrorCode.FORBIDDEN,
                queue + " has partitions, so a lost checkpoint cannot be detected: use a queue without partitions");
    }

    private static Transaction acking(SluiceClient client, @Nullable Delivery delivery) {
        return delivery == null ? client.transaction() : client.transaction().ack(delivery);
    }

    /** Waits for the next delivery. Throws if none arrives, or if the consumer has subscribed again meanwhile. */
    private Delivery nextAfter(@Nullable Delivery before) throws InterruptedException {
        Delivery next = next();
        if (next == null || (before != null && before.generation() != next.generation())) {
            throw new SluiceException(ErrorCode.UNAVAILABLE, queue + " stopped delivering: resume it if it is paused");
        }
        return next;
    }

    /** Deletes a checkpoint. No client may have it open, or open it later. */
    public static void delete(SluiceClient client, String queue, String id) throws InterruptedException {
        confirm(
                client,
                client.transaction().publish(queue, Message.of("").withKey(id)).commit());
    }

    /**
     * Takes ownership of a checkpoint and reads its value.
     *
     * @throws SluiceException {@code ALREADY_EXISTS} while another client has the checkpoint open, {@code NOT_FOUND} if
     *     the checkpoint does not exist
     */
    public static Checkpoint open(SluiceClient client, String queue, String id) throws InterruptedException {
        Checkpoint checkpoint = new Checkpoint(client, queue, id, id);
        try {
            Delivery first = checkpoint.next();
            if (first == null) {
                throw new SluiceException(
                        ErrorCode.NOT_FOUND,
                        "checkpoint " + id + " did not arrive from " + queue
                                + ": that must be a state queue that is not paused, and was not purged or deleted");
            }
            checkpoint.ownedValue = first;
            checkpoint.stored = new String(first.body(), StandardCharsets.UTF_8);
            return checkpoint;
        } catch (RuntimeException | InterruptedException e) {
            checkpoint.close();
            throw e;
        }
    }

    /** Returns the value that was read by {@link #open}, or last passed to {@link #commit}. */
    public String value() {
        return stored.substring(stored.indexOf(' ') + 1);
    }

    /**
     * Commits a transaction together with a new value, without blocking. Call {@link #await} before the next one.
     *
     * @param transaction from {@link SluiceClient#transaction} of the same client; it may be empty
     */
    public void commit(Transaction transaction, String value) {
        Delivery current = ownedValue;
        if (current == null) {
            throw new IllegalStateException("the last commit is not confirmed: await it, or open the checkpoint again");
        }
        String next = token() + " " + value;
        outcome = transaction
                .ack(current)
                .publish(queue, Message.of(next).withKey(id))
                .commit();
        acked = current;
        ownedValue = null;
        stored = next;
    }

    /**
     * Returns whether {@link #commit} may be called. This is also true after the server has refused a transaction
     * because of a limit or a permission. The checkpoint then has its former value, and need not be opened again.
     */
    public boolean isHeld() {
        return ownedValue != null;
    }

    /** Waits until the last commit is on disk. */
    public void await() throws InterruptedException {
        if (outcome == null) {
            return;
        }
        try {
            confirm(client, outcome);
        } catch (SluiceException e) {
            if (acked != null && REFUSALS.contains(e.code())) {
                ownedValue = acked;
                stored = new String(acked.body(), StandardCharsets.UTF_8);
                outcome = null;
            }
            throw e;
        }
        Delivery next = next();
        // The client subscribes again automatically, and another client may have changed the value meanwhile.
        if (next == null || !new String(next.body(), StandardCharsets.UTF_8).equals(stored)) {
            throw new SluiceException(ErrorCode.CONFLICT, "this client no longer owns checkpoint " + id);
        }
        ownedValue = next;
        outcome = null;
    }

    private @Nullable Delivery next() throws InterruptedException {
        WaitTimer.Wait wait = client.session().waitTimer().begin(WAIT_MS, WaitTimer.Awaited.DELIVERY);
        while (wait.stepMs() > 0) {
            Delivery next = arrivals.poll(POLL_MS, TimeUnit.MILLISECONDS);
            if (next != null) {
                return next;
            } else if (ended.isDone()) {
                throw new SluiceException(ErrorCode.CONFLICT, "this client no longer owns checkpoint " + id);
            }
        }
        return null;
    }

    private static void confirm(SluiceClient client, CompletableFuture<Confirmation> outcome)
            throws InterruptedException {
        try {
            client.session().waitTimer().limit(outcome, WAIT_MS).get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TimeoutException late) {
                throw new SluiceException(ErrorCode.UNAVAILABLE, "no confirm " + late.getMessage());
            }
            throw e.getCause() instanceof PublishRejectedException rejected
                    ? new SluiceException(rejected.code(), rejected.reason())
                    : new SluiceException(ErrorCode.INTERNAL, String.valueOf(e.getCause()));
        }
    }

    private static String token() {
        return Long.toHexString(UUID.randomUUID().getLeastSignificantBits());
    }

    /** Closes the checkpoint, so that another client can open it. */
    @Override
    public void close() {
        consumer.close();
    }
}
