package io.sluice.gateway.share;

import io.sluice.gateway.spi.BatchThrottle;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.ClientLink;
import io.sluice.gateway.spi.ClientLink.Dismissal;
import io.sluice.gateway.spi.ClientLink.Welcome;
import io.sluice.gateway.spi.LinkTraits;
import io.sluice.gateway.spi.LinkTraits.Trait;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.Peer;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.SharedSource;
import io.sluice.gateway.spi.StreamReader;
import io.sluice.gateway.spi.session.AdapterAppender;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.api.LinkCursor;
import io.sluice.queuegroups.api.LinkRead;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.command.LinkStep;
import io.sluice.queuegroups.api.command.MoveLinkCursorCommand;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.LinkView;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.TenantView;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The internal connection through which an active <em>link</em> copies another tenant's stream into a target queue. It
 * logs in as a client of the <em>reader</em>, the tenant that owns the target. So the reader's rate limits, quotas and
 * memory limits apply to the reads and to the publishes.
 *
 * <p>Each partition of the stream has a {@link LinkPartition}. The session reads for all partitions that have no
 * messages left to append in one poll, and lets them append in rotation. Any change of the link ends the session, and
 * {@link LinkRunner} opens another.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class LinkSession implements ClientLink, AdapterAppender.Listener {
    private static final LinkTraits TRAITS = LinkTraits.of("link", Trait.INTERNAL);

    private static final int PARTITION_HEAP_BYTES = 400;

    /**
     * The heap of a link beyond its connection and its poll. {@code ./sluice bench sharing idle} measures the total.
     */
    private static final int LINK_HEAP_BYTES = 6_100;

    private static final int IDLE_WAIT_MS = 2_000;
    private static final int TURN_CHECK_MS = 500;

    /** How long the partitions of a link wait for each other, so that one read serves them all. */
    private static final int SHORT_WAIT_MS = 200;

    /**
     * One batch uses at most a second's publish rate limit divided by this number, so that the tenant's own producers
     * wait only briefly behind it.
     */
    private static final int BATCHES_PER_SECOND = 20;

    final LinkView link;
    final List<LinkPartition> partitions = new ArrayList<>();

    private final LinkHost host;
    private final CatchUpThrottle catchUpThrottle;
    private final LinkView.Course course;
    private final IntSupplier pageBytes;
    private final Peer peer;
    private final ClientConnection core;
    private final AdapterAppender appender;
    private @Nullable String endReason;
    private boolean polling;
    private boolean scheduled;
    private long timerMs = Long.MAX_VALUE;
    private long polledMs;
    private long nextReadMs = Long.MIN_VALUE;
    private long bufferedBytes;
    private int nextSender;

    /**
     * @param pageBytes returns how much the link may read at once
     * @param clocks one for each partition of the source
     */
    LinkSession(
            LinkHost host,
            CatchUpThrottle catchUpThrottle,
            LinkView link,
            LinkView.Course course,
            IntSupplier pageBytes,
            List<StallClock> clocks) {
        this.host = host;
        this.catchUpThrottle = catchUpThrottle;
        this.link = link;
        this.course = course;
        this.pageBytes = pageBytes;
        this.peer = host.loop().peer("link");
        this.core = host.loop().connect(this);
        this.appender = new AdapterAppender(core, this);
        for (int i = 0; i < clocks.size(); i++) {
            partitions.add(new LinkPartition(this, i, course.partitions().get(i), clocks.get(i)));
        }
    }

    void open(String reader) {
        Credential credential = new Credential.Vouched(
                link.readerId(), reader, "link:" + link.name(), List.of("publish:" + course.target()));
        core.open(
                new Login(credential, "link from " + link.name(), /* silenceMs= */ 0, /* features= */ 0, new byte[0]));
    }

    @Override
    public void loggedIn(Welcome welcome) {
        core.heap()
                .add(LINK_HEAP_BYTES
                        + (long) PARTITION_HEAP_BYTES * course.partitions().size());

        partitions.forEach(LinkPartition::load);
    }

    /** Completes when the target's tenant has what these messages need, such as their schemas. */
    Future<?> attach(ByteBuffer messages) {
        return host.attach(link, messages);
    }

    /** Returns why the session has ended, or null. */
    @Nullable
    String endReason() {
        return endReason;
    }

    void proceedSoon() {
        if (!scheduled) {
            scheduled = true;
            host.loop()
                    .execute(() -> guarded(() -> {
                        scheduled = false;
                        send();
                        poll();
                    }));
        }
    }

    /** Runs a task unless the session has ended. A bug in the task ends only this session. */
    private void guarded(Runnable task) {
        if (endReason == null) {
            core.run(open -> task.run());
        }
    }

    /** Lets the partitions append in rotation, since a rate limit may allow only one batch at a time. */
    private void send() {
        int first = nextSender;
        for (int i = 0; i < partitions.size(); i++) {
            int number = (first + i) % partitions.size();
            if (partitions.get(number).trySend(appender)) {
                nextSender = number + 1;
            }
        }
    }

    private void poll() {
        int maxBytes = pageBytes.getAsInt();
        if (polling || bufferedBytes > maxBytes) {
            return;
        }
        List<LinkPartition> readable =
                partitions.stream().filter(LinkPartition::isReadable).toList();
        if (readable.isEmpty() || delaysPoll()) {
            return;
        }
        polling = true;
        List<StreamReader.From> streams =
                readable.stream().map(each -> each.poll(maxBytes)).toList();
        int waitMs = readable.size() == partitions.size() ? IDLE_WAIT_MS : SHORT_WAIT_MS;
        // The first poll does not wait for messages, so that the link has a status soon.
        waitMs = readable.stream().anyMatch(each -> each.progress() == null) ? 0 : waitMs;
        core.streams()
                .poll(streams, 1, maxBytes, waitMs, () -> new LinkPage(course.filter()))
                .onSuccess(polled -> guarded(() -> polled(readable, polled)))
                .onFailure(cause -> end("the source could not be read"));
    }

    /**
     * Returns whether the next poll must wait, and schedules it if so. It waits for the {@link CatchUpThrottle}, and
     * briefly for the partitions that still append.
     */
    private boolean delaysPoll() {
        nextReadMs = catchUpThrottle.isThrottling() ? nextReadMs : Long.MIN_VALUE;
        boolean copying = partitions.stream().anyMatch(LinkPartition::isCopying);
        long dueMs = copying ? Math.max(nextReadMs, polledMs + SHORT_WAIT_MS) : nextReadMs;
        long nowMs = nowMs();
        boolean waits = dueMs > nowMs;
        // Check again earlier, because the throttling ends when the CPUs are no longer contended.
        long wakeMs = Math.min(dueMs, nowMs + TURN_CHECK_MS);
        if (waits && wakeMs < timerMs) {
            timerMs = wakeMs;
            after(wakeMs - nowMs, () -> {
                timerMs = timerMs == wakeMs ? Long.MAX_VALUE : timerMs;
                poll();
            });
        }
        return waits;
    }

    private void polled(List<LinkPartition> readers, StreamReader.Polled polled) {
        polling = false;
        polledMs = nowMs();
        LinkPage page = (LinkPage) polled.filled();
        for (int i = 0; i < readers.size(); i++) {
            readers.get(i).polled(polled.places().get(i), page);
        }
        if (page != null
                && readers.stream().mapToLong(LinkPartition::unreadCount).sum() >= page.readCount()) {
            nextReadMs = catchUpThrottle.nextReadMs(polledMs, page.readBytes());
        }
        proceedSoon();
    }

    QueueAddress source(int partition) {
        return new QueueAddress(
                Partitions.group(course.source().group(), partition),
                course.source().queue());
    }

    boolean isSourcePaused() {
        QueueAddress source = course.source();
        QueueView stream =
                host.directory().queuesOf(link.ownerId(), source.group()).get(source.queue());
        return stream != null && stream.options().get(QueueOption.PAUSED);
    }

    @Nullable
    LinkTarget target(int partition) {
        return LinkTarget.find(core.tenant(), course, partition);
    }

    String missingTarget(int partition) {
        return target(0) == null
                ? "queue " + course.target() + " is not ready: the link continues when it is"
                : "queue " + course.target() + " has no partition " + partition + ": give it " + partitions.size()
                        + " partitions, as many as the source has now";
    }

    ClientConnection.BatchLimit batchLimit(LinkTarget target) {
        TenantView reader = core.tenant();
        BatchThrottle throttle = core.batchThrottle();
        if (reader == null || throttle == null) {
            return new ClientConnection.BatchLimit(1, 0);
        }
        long bytes = Math.min(pageBytes.getAsInt(), step(reader.limits().publishBytes()));
        return new ClientConnection.BatchLimit(step(reader.limits().publishMessages()), bytes)
                .within(throttle.ruleStep(target.address()));
    }

    private static long step(Limits.@Nullable Rate rate) {
        return rate == null ? Long.MAX_VALUE : rate.perSecond() / BATCHES_PER_SECOND;
    }

    Future<LinkCursor> cursorOf(LinkTarget target, int partition) {
        LinkCursor.Query query = new LinkCursor.Query(target.groupId(), link.id(), link.slot(), partition);
        return host.router().ask(target.shard(), ShardQuestion.LINK_CURSOR, query);
    }

    /** Advances the stored cursor without appending messages. */
    Future<Void> move(LinkTarget target, LinkStep step) {
        ShardCommand move = new MoveLinkCursorCommand(step).forGroup(link.readerId(), target.groupId());
        return host.router().sendOnce(target.shard(), move);
    }

    /**
     * Passes the request's result to a callback in a later task of the event loop, unless the session has ended by
     * then.
     */
    <T> void onLoop(Future<T> request, Consumer<T> succeeded, Consumer<Throwable> failed) {
        request.onComplete(outcome -> host.loop()
                .execute(() -> guarded(() -> {
                    if (outcome.succeeded()) {
                        succeeded.accept(outcome.result());
                    } else {
                        failed.accept(outcome.cause());
                    }
                })));
    }

    void after(long delayMs, Runnable task) {
        host.loop().timers().after(delayMs, () -> guarded(task));
    }

    /** Counts buffered messages towards the reader's memory. A negative number releases bytes. */
    void charge(long bytes) {
        bufferedBytes += bytes;
        peer.memory().unsent().add(bytes);
    }

    void reportGap(long count) {
        host.reportGap(link, count);
    }

    long nowMs() {
        return host.nowMs();
    }

    long wallMs() {
        return host.wallMs().getAsLong();
    }

    @Override
    public void rateAllows() {
        guarded(this::send);
    }

    @Override
    public void creditChanged() {
        proceedSoon();
    }

    @Override
    public void notOpened(String group, Refusal refusal) {
        partitions.forEach(partition -> partition.notOpened(group, refusal));
    }

    /** Ends the session. A batch that is in flight may still be stored, together with its cursor. */
    void end(String reason) {
        if (endReason == null) {
            endReason = reason;
            // Close in a later task, because this method may be running inside a call from the connection.
            host.loop().execute(core::closed);
        }
    }

    @Override
    public Peer peer() {
        return peer;
    }

    @Override
    public LinkTraits traits() {
        return TRAITS;
    }

    @Override
    public SharedSource sharedSource() {
        return new SharedSource(link.ownerId(), link.id(), new LinkRead.Terms(course.offerId(), course.filter()));
    }

    @Override
    public void refused(Refusal refusal) {
        end(refusal.reason);
    }

    @Override
    public void sentAway(Dismissal dismissal) {
        end(dismissal.message());
    }

    @Override
    public void close() {
        end("the node has closed the connection of the link");
    }

    @Override
    public void abort() {
        close();
    }
}
