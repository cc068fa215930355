package io.sluice.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Calls a method of a singleton bean for each message of a queue. The message is acked when the method returns, and has
 * failed if it throws.
 *
 * <p>A parameter is the body as {@code String}, {@code byte[]} or any type that JSON can fill, a header with Spring's
 * {@code @Header}, or the {@link io.sluice.client.Delivery}. A result answers a request; for other messages it goes to
 * the queues of Spring's {@code @SendTo}. Texts may have property placeholders.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface SluiceListener {
    /** The queue, as {@code group/queue}. */
    String value();

    /** A durable subscription of a topic, stream or state queue, which all instances share. */
    String subscription() default "";

    /** A filter on the key. */
    String filter() default "";

    /** A selector. */
    String where() default "";

    /** Where a new subscription of a stream begins. */
    String start() default "";

    /** Consumers that call the method at once. They share the messages, in a queue of any form. */
    int concurrency() default 1;

    /** Most unacked messages of each consumer. It is raised to twice the {@link #batchSize}. */
    int prefetch() default 100;

    /** Above 0, the method gets up to so many messages at once, and each of its parameters is a {@code List}. */
    int batchSize() default 0;

    /** Whether a result for {@code @SendTo} gets the key of the received message, unless it has a key of its own. */
    boolean keepKey() default false;

    /** The name of a {@link SluiceErrorHandler} bean. The default is {@code sluiceErrorHandler}, if that exists. */
    String errorHandler() default "";
}
