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
 * <p>The method returns {@code void}. Its parameters are the body as {@code String} or {@code byte[]}, or the {@link
 * io.sluice.client.Delivery}. Texts may have property placeholders.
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

    /** Consumers that call the method at once. Outside a work queue they need a {@link #subscription} to share. */
    int concurrency() default 1;

    /** Most unacked messages of each consumer. */
    int prefetch() default 100;
}
