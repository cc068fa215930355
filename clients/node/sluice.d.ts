/**
 * Something that Sluice refused, or that failed. A wrong argument is a TypeError or a RangeError instead. It also has
 * these fields, with the code `BAD_FRAME`, and passes `instanceof SluiceError`.
 */
export class SluiceError extends Error {
  /** One of the codes in docs/reference/protocol.md, for example `NOT_FOUND`. */
  readonly code: string;
  /** How long to wait before the next attempt, 0 if waiting does not help or the time is unknown. */
  readonly retryAfterMs: number;
  /** Whether the same request may succeed later. */
  readonly retryable: boolean;
}

/** Connects to `sluice://TENANT:KEY@host1,host2`, or `sluices://` for TLS. */
export function connect(url: string | (Partial<ConnectOptions> & { url: string })): Promise<Client>;

/** Connects to a URL, or to one of several addresses. The options override the tenant and the key of the URL. */
export function connect(url: string | string[], options: Partial<Omit<ConnectOptions, "url">>): Promise<Client>;

export interface ConnectOptions {
  /** Address of a node, `ws://127.0.0.1:7611/ws` if not given, or those of several nodes of a cluster. */
  url?: string | string[];
  tenant: string;
  /** The tenant's key, or a function that returns it, which is asked for each connection: for keys that are rotated. */
  key: string | (() => string | Promise<string>);
  /** Shown to the operator. */
  name?: string;
  /**
   * A name for what this client publishes. Its numbers go on after a restart, and a second client with the name takes
   * it over from the first one. Without it the client picks a name that it forgets when it closes. With a name,
   * all messages for a queue with partitions pass partition 0, which then bounds their rate.
   */
  producer?: string;
  /** Most publishes without an outcome, 1,000 if not given. 1 keeps their order even when some are refused for now. */
  maxInFlight?: number;
  /** `false`: messages for partitions pass partition 0, so a group has one producer and one `maxInFlight`. */
  direct?: boolean;
  /** `true`: a publish that the tenant's `overRate=reject` refuses is retried, unless it has that option itself. */
  retryThrottled?: boolean;
  /** `false`: `close` does not wait for unsettled messages of `receive`. They stay leased. */
  closeWaitsForReceived?: boolean;
  /** False: the type and the message of what a handler throws do not become the reason of its nack. */
  exceptionReasons?: boolean;
  /** Told of each error that no promise reports, such as a lost connection. Without it they go to `console.error`. */
  onError?: (error: Error) => void;
  /** Told when the tenant exceeds a rate, once an episode. Publishes wait meanwhile. */
  onThrottled?: (throttle: Throttle) => void;
  onStateChange?: (state: "connected" | "reconnecting" | "closed") => void;
  /** A WebSocket class to use instead of the platform's or that of the package `ws`. */
  WebSocket?: unknown;
}

export interface Throttle {
  /** For example `publish.messagesPerSecond`. */
  limit: string;
  scope: string;
  /** About how long publishes wait. */
  waitMs: number;
  /** Negative while the tenant has to wait. */
  tokensLeft: number;
  /** What the limit allows. */
  perSecond: number;
}

export interface PublishOptions {
  /**
   * In a queue with order by key, messages with the same key are handled in their order. An integer stands for its
   * decimal text. At most 1,024 bytes.
   */
  key?: string | number | bigint;
  /** At most 64. */
  headers?: Record<string, string>;
  /** The message is dropped if no consumer took it in this time. */
  ttlMs?: number;
  /** The message is delivered after this time. */
  delayMs?: number;
  /** 0 to 9 */
  priority?: number;
  /** `reject`: fail with `THROTTLED` instead of waiting while the tenant is over its rate. */
  overRate?: "pace" | "reject";
  /** Fail with `NO_ROUTE` if no subscription of the topic wants the message. */
  mandatory?: boolean;
  /** Fail with `TIMEOUT` if no confirm comes in this time. The message may still be stored. No limit if not given. */
  timeoutMs?: number;
}

export interface ConsumeOptions {
  /**
   * false: the program settles each message itself, also after its handler has returned. A handler that throws still
   * fails its message. `prefetch` bounds the unsettled ones.
   */
  autoAck?: boolean;
  /** A handler that takes longer has failed, and the next one begins. No limit if not given. */
  handlerTimeoutMs?: number;
  /** Most unsettled messages, 100 if not given. It is at least `concurrency`, so 0 means that none is sent ahead. */
  prefetch?: number;
  /**
   * Handlers at once, 1 if not given. Messages with the same key are handled one after the other, except that a call
   * which is over `handlerTimeoutMs` may still run when the next one begins.
   */
  concurrency?: number;
  /**
   * Of a topic: shares this subscription with all consumers that name it. Without it the consumer has one of its own.
   */
  subscription?: string;
  /** Of a topic: only messages whose key matches, as `orders.*.created` or `orders.#`. */
  filter?: string;
  /** Of a topic: the subscription keeps messages also while it has no consumer. */
  durable?: boolean;
  /** Only messages that match this selector, as `region = 'eu' AND total > 100`. */
  where?: string;
  /** Where a new subscription begins. A number is an offset. */
  start?: "earliest" | "latest" | number | Date;
  /** Of a stream: move the subscription to `start` also if it exists. */
  seek?: boolean;
  /** The server deletes the durable subscription once nobody has used it for so long. */
  expireAfterMs?: number;
  /** Be the only consumer of the subscription, or fail with `ALREADY_EXISTS`. */
  exclusive?: boolean;
  /**
   * The consumer gets a message only while no consumer with a higher priority can take it. Among single active
   * consumers, one with the highest priority is active. The default is 0.
   */
  priority?: number;
  /**
   * Of a topic or stream: how the subscription divides its messages. Without it, the subscription keeps its mode.
   * Fails with `ALREADY_EXISTS` if the subscription is in use with another mode.
   */
  mode?: "shared" | "single" | "keyed";
  /**
   * In the mode `single`: told whether this consumer is active, when it has subscribed and at each change. It is not
   * active while it stands by, has no connection, or has ended.
   */
  onActiveChange?: (active: boolean) => unknown;
}

/** The last failure of a message for which a consumer gave a reason. */
export interface LastFailure {
  /** One line of at most 1,024 bytes. It is the consumer's text, so escape it in a page. */
  readonly reason: string;
  readonly timestampMs: number;
  /** The name of that consumer's client, or else of its API key. */
  readonly consumer: string;
}

/** What became of a message in the queue from which it went to a dead-letter queue. */
export interface DeadLetter {
  /** Its name in the same group, without the group; empty if it was deleted. */
  readonly queue: string;
  /** Of a topic: the subscription in which it failed. */
  readonly subscription?: string;
  readonly reason: "failed" | "discarded" | "overflow";
  readonly deliveryCount: number;
  readonly failureCount: number;
  readonly timestampMs: number;
}

export interface Message {
  /** As `group/queue`. */
  readonly queue: string;
  readonly key?: string;
  readonly headers: Record<string, string>;
  readonly priority?: number;
  /** When it was published. */
  readonly timestampMs: number;
  /** 1 the first time. More says that the message may have been handled before. */
  readonly deliveryCount: number;
  /** In a stream: its place there, from 1 on. */
  readonly offset?: number;
  /** The partition of its queue, from 0 on. Each partition has its own offsets. */
  readonly partition: number;
  /** In a dead-letter queue: where it came from, and why. */
  readonly deadLetter?: DeadLetter;
  /** Why it last failed, here or before it became a dead letter. */
  readonly lastFailure?: LastFailure;
  readonly text: string;
  readonly bytes: Uint8Array;
  /** The body as JSON. */
  json(): any;
  /** It is done. */
  ack(): void;
  /** It failed, and comes again. After `maxDeliveries` failures it goes to the dead-letter queue. */
  nack(options?: { delayMs?: number; reason?: string }): void;
  /** It goes to the dead-letter queue at once. */
  discard(options: { reason?: string }): void;
  discard(): void;
  /** It was not processed, and comes again without counting as failed. */
  release(): void;
}

export interface ReceiveOptions
  extends Pick<ConsumeOptions, "subscription" | "filter" | "where" | "start" | "expireAfterMs"> {
  /** As for a consumer, but a receive cannot have the mode `single`. */
  mode?: "shared" | "keyed";
  /** 1 if not given. */
  maxMessages?: number;
  /** How long to wait for the first message: 0 if not given, Infinity for no limit. */
  waitMs?: number;
  /** A message that is not settled within this time has failed, and comes again. 30,000 if not given. */
  leaseMs?: number;
}

/**
 * A message of `receive`. Each decision gives true once it is on disk. It gives false if the message was settled
 * before, perhaps by the same call over a lost connection, or if somebody else has it by now.
 */
export interface ReceivedMessage extends Message {
  /** Lets another process settle it. Once it is read, also by a copy, `close` does not wait for the message. */
  readonly receipt: string;
  ack(): Promise<boolean>;
  nack(options?: { delayMs?: number; reason?: string }): Promise<boolean>;
  discard(options: { reason?: string }): Promise<boolean>;
  discard(): Promise<boolean>;
  release(): Promise<boolean>;
  /** Ends the lease so long from now. */
  extend(leaseMs: number): Promise<boolean>;
}

export interface Consumer {
  /**
   * Begins with no further message, and leaves once the program has finished and settled those that it has. The rest
   * goes back to the queue. So does what is unsettled after the time: 30 s with `autoAck: false`, else no limit.
   * By default it waits 30 s for a handler that has settled its message. Do not await it in the handler.
   */
  close(options?: { timeoutMs?: number }): Promise<void>;
  /** As `close`, and deletes the durable subscription. Fails if that is declared, or others use it. */
  closeAndDelete(): Promise<void>;
  /**
   * Fulfilled once it has ended: with the reason where it could not go on, for example after its queue was deleted or
   * the key revoked, else with undefined.
   */
  readonly closed: Promise<Error | undefined>;
}

/** Text, bytes, or a plain object or array, which goes as JSON with the header `content-type: application/json`. */
export type Body = string | ArrayBuffer | ArrayBufferView | object;

export type Reply = Pick<Message, "key" | "headers" | "text" | "bytes" | "json">;

export interface RequestOptions extends PublishOptions {
  /** How long to wait for replies, 5,000 if not given. */
  timeoutMs?: number;
}

export interface Transaction {
  /** Messages of handlers, loops or receives that are not settled yet. They must be in one shard and partition. */
  ack?: Message[];
  /** Fails with NO_ROUTE if no subscription wants one of the messages. All queues must be in one shard. */
  mandatory?: boolean;
  /** Messages for any queues of the tenant, each as `group/queue`. */
  publish?: (Omit<PublishOptions, "overRate" | "mandatory" | "timeoutMs"> & { queue: string; body: Body })[];
}

export interface DeferOptions extends Omit<PublishOptions, "mandatory"> {
  /**
   * 1 to 255 bytes; generated if not given. While a message waits under this id, another one fails with
   * `ALREADY_EXISTS`.
   */
  id?: string;
  /** The partition that the message enters. If not given, its key decides. */
  partition?: number;
}

/** A delay, or a time by the server's clock: a Date or milliseconds since 1970. A past time means at once. */
export type ScheduleOptions = DeferOptions & ({ afterMs: number; at?: never } | { at: Date | number; afterMs?: never });

/** An interval of at least a second, or five fields of cron in a time zone such as `Europe/Berlin` (UTC if not given). */
export type RepeatOptions = DeferOptions & {
  id: string;
  /** No occurrence is due before this time, and an interval counts from it. */
  start?: Date | number;
} & ({ everyMs: number; cron?: never; zone?: never } | { cron: string; zone?: string; everyMs?: never });

/** `stored` is rare: the first confirm was lost, and the server no longer knows whether anything was replaced. */
export type ReplaceOutcome = "scheduled" | "replaced" | "stored";

/** A repeating schedule, with the message that it sends. */
export interface Schedule extends Omit<DeferredMessage, "dueMs" | "owner" | "checkCount" | "parked"> {
  readonly everyMs?: number;
  readonly cron?: string;
  readonly zone?: string;
  readonly startMs?: number;
  readonly paused: boolean;
  /** When the next occurrence is due. It is in the past while that is late, and missing while the schedule is paused. */
  readonly dueMs?: number;
  readonly lastDueMs?: number;
  readonly occurrenceCount: number;
  /** How many due times passed while an earlier occurrence was late. */
  readonly skippedCount: number;
}

export interface PrepareOptions extends DeferOptions {
  /** Names the checkers that decide the message if this program does not. */
  owner: string;
  /** When a checker is first asked, 6,000 if not given. */
  checkAfterMs?: number;
}

/** A scheduled or prepared message that waits outside its queue. */
export interface DeferredMessage
  extends Pick<Message, "queue" | "key" | "headers" | "priority" | "text" | "bytes" | "json"> {
  readonly id: string;
  /** When it was scheduled or prepared. */
  readonly storedMs: number;
  /** When it enters its queue if it is scheduled; when its owner is asked if it is prepared. */
  readonly dueMs: number;
  /** Of a prepared message. */
  readonly owner?: string;
  /** Of a prepared message: how often its owner was asked before. */
  readonly checkCount?: number;
  /** Of a prepared message: whether no owner is asked any more. It can still be committed or rolled back. */
  readonly parked?: boolean;
}

export interface ListOptions {
  /** The `next` of the previous page. */
  after?: string;
  /** 100 if not given, at most 1,000. */
  maxMessages?: number;
}

export interface DeferredPage {
  /** It may have fewer messages than were requested, or none, and still not be the last page. */
  messages: DeferredMessage[];
  /** Empty after the last page. */
  next: string;
}

/** Answer `rollBack` only if the local transaction can no longer commit. After `unknown`, a checker is asked again. */
export type Verdict = "commit" | "rollBack" | "unknown";

export interface Checker {
  /** Starts no further callback. The verdict of a running one is still sent, if the client is open by then. */
  close(): void;
}

export interface Client {
  /**
   * Publishes a message to `group/queue`. The promise is fulfilled with the message's number once it is on disk.
   *
   * Messages go out in the order of the calls, whether they are awaited or not. Over lost connections nothing is lost
   * and nothing stored twice as long as this client exists.
   */
  publish(queue: string, body: Body, options?: PublishOptions): Promise<number>;
  /** Publishes a message that enters its queue later, unless it is cancelled. Gives its id once it is on disk. */
  schedule(queue: string, body: Body, options: ScheduleOptions): Promise<string>;
  /** Schedules a message in place of the one that waits under its id, if there is one, in one step. */
  replace(queue: string, body: Body, options: ScheduleOptions & { id: string }): Promise<ReplaceOutcome>;
  /**
   * Stores a schedule that sends the message at each due time, until `cancel`. It replaces one with that id, and keeps
   * its next due time if the repetition is the same.
   */
  repeat(queue: string, body: Body, options: RepeatOptions): Promise<ReplaceOutcome>;
  /** Lets a scheduled message enter its queue now, or a repeating schedule send one more occurrence. */
  makeDue(queue: string, id: string): Promise<"made-due" | "too-late" | "cancelled" | "unknown">;
  pauseSchedule(queue: string, id: string): Promise<"paused" | "unknown">;
  /** Continues a schedule with its next due time from now on. */
  resumeSchedule(queue: string, id: string): Promise<"resumed" | "unknown">;
  /** Lists repeating schedules, oldest first. Needs the permission to consume the queue. */
  listSchedules(queue: string, options?: ListOptions): Promise<{ schedules: Schedule[]; next: string }>;
  /** Publishes a message that enters its queue only when it is committed. Gives its id once it is on disk. */
  prepare(queue: string, body: Body, options: PrepareOptions): Promise<string>;
  /**
   * Cancels a scheduled message, whose confirm must have come. `unknown` means that the server knows no such message.
   * Decisions are repeated through lost connections and elections, until the client is closed.
   */
  cancel(queue: string, id: string): Promise<"cancelled" | "too-late" | "unknown">;
  /** Lets a prepared message enter its queue. The first decision wins, and a later one gets its outcome. */
  commit(queue: string, id: string): Promise<"committed" | "rolled-back" | "unknown">;
  /** Drops a prepared message, unless it was committed before. */
  rollBack(queue: string, id: string): Promise<"committed" | "rolled-back" | "unknown">;
  /** Lists scheduled messages by their due times. Needs the permission to consume the queue. */
  listScheduled(queue: string, options?: ListOptions): Promise<DeferredPage>;
  /** Lists prepared messages, oldest first. Needs the permission to consume the queue. */
  listPrepared(queue: string, options?: ListOptions): Promise<DeferredPage>;
  /**
   * Decides the overdue messages that this API key has prepared in the group under this owner, one at a time. If the
   * callback throws, `onError` is told, and that counts as `unknown`. The checker ends with the client.
   */
  checker(
    group: string,
    owner: string,
    callback: (message: DeferredMessage) => Verdict | Promise<Verdict>,
  ): Promise<Checker>;
  /** Publishes a request. Fulfilled with the first reply; fails with the code `TIMEOUT` if none comes in time. */
  request(queue: string, body: Body, options?: RequestOptions): Promise<Reply>;
  /** Fulfilled with `count` replies (10,000 if not given), or with fewer or none when the time is over. */
  requestMany(queue: string, body: Body, options?: RequestOptions & { count?: number }): Promise<Reply[]>;
  /** Answers a request, at most once. If the server refuses the reply, `onError` is told. */
  reply(request: Pick<Message, "headers">, body: Body, options?: Pick<PublishOptions, "key" | "headers">): void;
  /** What a confirm means in a group that this client has published to or consumed. */
  durability(group: string): "memory" | "disk" | "majority" | "unknown";
  /**
   * Acks and publishes all, or nothing. Fulfilled once that is on disk. If it fails, the messages to ack come again:
   * as released after `CONFLICT`, as failed after any other error. Those of `receive` stay leased.
   */
  transaction(transaction: Transaction): Promise<number>;
  /**
   * Fulfilled once nothing waits to be sent: await it in a loop that may be faster than the server. Up to 1 MB may stay
   * behind for partitions that do not answer.
   */
  ready(): Promise<void>;
  /**
   * Gives each message of `group/queue` to the handler. Fulfilled once the server has accepted the subscription.
   *
   * A message is acked when its handler returns. If the handler throws, the message has failed and comes again.
   */
  consume(queue: string, handler: (message: Message) => unknown, options?: ConsumeOptions): Promise<Consumer>;
  /**
   * The messages of `group/queue`, for one `for await` loop. Await the result first to get its consumer.
   *
   * A message is acked when the loop asks for the next one. Leaving the loop closes the consumer, and the current
   * message has failed unless it was settled: so ack it before a `break`, or before you await a `close`. The loop ends
   * when consumer or client is closed, and throws if the consumer cannot go on. With `autoAck: false` the loop settles
   * nothing, also when it is left.
   */
  messages(
    queue: string,
    options?: Omit<ConsumeOptions, "concurrency" | "handlerTimeoutMs">,
  ): AsyncIterable<Message> & Promise<Consumer & AsyncIterable<Message>>;
  /** Leases messages of `group/queue`; none if none came in time. Settle each of them yourself. */
  receive(queue: string, options?: ReceiveOptions): Promise<ReceivedMessage[]>;
  /**
   * Lets the program finish and settle the messages that it has, waits for the outcome of each publish, and leaves.
   * After the time (30 s if not given, Infinity for no limit), publishes fail and a consumer's messages go back. It is
   * fulfilled only once the client is closed, so do not await it in a handler, which it waits for. The default does not
   * count the time in which the server holds publishes back, but gives the program 5 minutes at most.
   */
  close(options?: { timeoutMs?: number }): Promise<void>;
}

/** Connects to Sluice. Fails if no address answers or the key is refused; later losses are repaired by themselves. */
export function connect(options: ConnectOptions): Promise<Client>;
