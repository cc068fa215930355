package io.sluice.benchmark.limits;

import io.sluice.benchmark.load.ClientFlood;
import io.sluice.benchmark.load.RateLimitedTenant;
import java.util.List;

/** Ways to publish as much as one can, each of which may get a tenant's rate and no more. */
enum PublishWay {
    ONE_CONNECTION("one long connection", true),
    HUNDRED_CONNECTIONS("100 connections", true),
    NEW_CONNECTIONS("a new connection every second", false),
    NEW_PRODUCERS("a new producer for every message", false),
    SMALL_MESSAGES("10-byte messages", false),
    JSON("JSON clients", false),
    ALL("all of them together", false);

    private static final int BODY_BYTES = 256;

    final String title;
    /** Whether it must get at least 95 % of the rate, too. */
    final boolean isOrdinary;

    PublishWay(String title, boolean isOrdinary) {
        this.title = title;
        this.isOrdinary = isOrdinary;
    }

    /** Starts publishing; closing what is added to {@code running} ends it. */
    void start(RateLimitedTenant target, List<AutoCloseable> running) throws Exception {
        switch (this) {
            case ONE_CONNECTION -> running.add(new ClientFlood(target, 0, 2_000, BODY_BYTES).start());
            case HUNDRED_CONNECTIONS -> {
                for (int i = 0; i < 100; i++) {
                    running.add(new ClientFlood(target, i, 100, BODY_BYTES).start());
                }
            }
            case NEW_CONNECTIONS ->
                running.add(new RawFloods(target, 3, BODY_BYTES, RawFlood.Trick.NEW_CONNECTION_EVERY_SECOND));
            case NEW_PRODUCERS ->
                running.add(new RawFloods(target, 12, BODY_BYTES, RawFlood.Trick.NEW_PRODUCER_FOR_EVERY_MESSAGE));
            case SMALL_MESSAGES -> running.add(new RawFloods(target, 3, 10, RawFlood.Trick.NONE));
            case JSON -> {
                for (int i = 0; i < 3; i++) {
                    running.add(new JsonPublisher(target, i));
                }
            }
            case ALL -> {
                for (PublishWay way : values()) {
                    if (way != ALL) {
                        way.start(target, running);
                    }
                }
            }
        }
    }
}
