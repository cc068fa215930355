/**
 * The parts of a topic or stream, which {@code TopicQueue} combines. A topic has one <em>message list</em> for each
 * distinct filter and selector, and a subscription is a cursor in one of these lists. A stream is a topic whose
 * subscriptions read the unfiltered list, which retains its messages after they were read (ADR 0080).
 *
 * <p>Start with {@link TopicMessageList} and {@link TopicSubscription}.
 * <ul>
 *   <li>Messages: {@link TopicMessageLists} routes new messages to the lists, and {@link ListCapacity} enforces the
 *       limits of each.
 *   <li>Subscriptions: {@link TopicSubscriptions} stores and schedules them, {@link SubscriptionRequests} checks the
 *       requests of clients, and {@link SoftDeletedSubscriptions} stores those that can be undeleted.
 *       {@link SubscriptionMatches} changes their filters and selectors.
 *   <li>Streams: {@link StreamExtras} adds {@link Compaction}, {@link AbortedRecords} and {@link RecordTimes} to a
 *       list. {@link RetentionFloors} keeps retention from removing what durable subscriptions need.
 *   <li>MQTT: {@link TopicSessions} gives each session its own list (ADR 0132), and {@link RetainedMessages} stores the
 *       retained messages.
 * </ul>
 */
@NullMarked
package io.sluice.queuegroups.machine.queue.topic;

import org.jspecify.annotations.NullMarked;
