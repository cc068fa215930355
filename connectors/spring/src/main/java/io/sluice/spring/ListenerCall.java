package io.sluice.spring;

import io.sluice.client.Delivery;
import io.sluice.client.ListHandler;
import io.sluice.protocol.Message;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.frame.SendReply;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.context.ApplicationContext;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedMethod;
import org.springframework.core.annotation.SynthesizingMethodParameter;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/** Calls a listener, and passes its result or its exception on. Safe for any thread. */
final class ListenerCall implements ListHandler {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerCall.class);
    private static final String DEFAULT_ERROR_HANDLER = "sluiceErrorHandler";

    private final Object bean;
    private final Method invocable;
    private final BodyConverter bodies;
    private final List<ListenerArgument> arguments = new ArrayList<>();
    private final List<String> sendTo;
    private final boolean keepKey;
    private final boolean returnsMessages;
    private final Supplier<SluiceTemplate> template;
    private final @Nullable SluiceErrorHandler errorHandler;

    ListenerCall(ListenerMethod listener, ApplicationContext context) {
        UnaryOperator<String> placeholders = context.getEnvironment()::resolveRequiredPlaceholders;
        bean = listener.bean();
        invocable = AopUtils.selectInvocableMethod(listener.method(), bean.getClass());
        ReflectionUtils.makeAccessible(invocable);
        bodies = new BodyConverter(context);
        AnnotatedMethod method = new AnnotatedMethod(listener.method());
        for (int i = 0; i < invocable.getParameterCount(); i++) {
            MethodParameter parameter = new SynthesizingMethodParameter(listener.method(), i)
                    .withContainingClass(AopProxyUtils.ultimateTargetClass(bean));
            arguments.add(new ListenerArgument(parameter, listener.settings().batchSize() > 0, bodies, placeholders));
        }
        SendTo queues = method.getMethodAnnotation(SendTo.class);
        sendTo = queues == null
                ? List.of()
                : Stream.of(queues.value())
                        .map(queue -> QueueAddress.of(placeholders.apply(queue)).toString())
                        .toList();
        keepKey = listener.settings().keepKey();
        returnsMessages = isCollectionOfMessages(
                ResolvableType.forMethodReturnType(listener.method(), AopProxyUtils.ultimateTargetClass(bean)));
        template = SingletonSupplier.of(() -> context.getBean(SluiceTemplate.class));
        String named = placeholders.apply(listener.settings().errorHandler());
        if (named.isEmpty()
                && context.containsBean(DEFAULT_ERROR_HANDLER)
                && context.isTypeMatch(DEFAULT_ERROR_HANDLER, SluiceErrorHandler.class)) {
            named = DEFAULT_ERROR_HANDLER;
        }
        errorHandler = named.isEmpty() ? null : context.getBean(named, SluiceErrorHandler.class);
    }

    @Override
    public void onDeliveries(List<Delivery> deliveries) throws Exception {
        Object result;
        try {
            result = invoke(deliveries);
        } catch (Exception e) {
            // The messages of a batch come again one by one.
            if (errorHandler == null || deliveries.size() > 1) {
                throw e;
            }
            result = errorHandler.handle(deliveries.get(0), e);
        }
        Delivery received = deliveries.get(0);
        if (result != null && received.headers().containsKey(SendReply.HEADER)) {
            received.reply(bodies.write(result));
        } else if (result != null) {
            messagesOf(result).forEach(message -> forward(received, message));
        }
    }

    /** All are converted before the first is sent. Only the declared type tells what an empty collection is of. */
    private List<Message> messagesOf(Object result) {
        if (result instanceof Collection<?> all
                && (all.isEmpty()
                        ? returnsMessages
                        : all.stream().anyMatch(each -> each != null && isMessage(each.getClass())))) {
            return all.stream().filter(Objects::nonNull).map(bodies::write).toList();
        }
        return List.of(bodies.write(result));
    }

    private static boolean isCollectionOfMessages(ResolvableType type) {
        for (Class<?> wrapper : List.of(Future.class, CompletionStage.class, Optional.class)) {
            if (wrapper.isAssignableFrom(type.toClass())) {
                return isCollectionOfMessages(type.as(wrapper).getGeneric());
            }
        }
        return isMessage(type.asCollection().getGeneric().toClass());
    }

    private static boolean isMessage(Class<?> type) {
        return Message.class.isAssignableFrom(type)
                || org.springframework.messaging.Message.class.isAssignableFrom(type);
    }

    private @Nullable Object invoke(List<Delivery> deliveries) throws Exception {
        List<@Nullable Object> values = new ArrayList<>();
        arguments.forEach(argument -> values.add(argument.of(deliveries)));
        try {
            Object result = invocable.invoke(bean, values.toArray());
            if (result instanceof CompletionStage<?> stage) {
                result = stage.toCompletableFuture();
            }
            return ObjectUtils.unwrapOptional(result instanceof Future<?> future ? future.get() : result);
        } catch (InvocationTargetException | ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    private void forward(Delivery received, Message message) {
        if (sendTo.isEmpty()) {
            LOG.warn(
                    "The result of {} is dropped, since the message is not a request: name a queue with @SendTo",
                    invocable);
        } else {
            Message result = keepKey && message.key().isEmpty() ? message.withKey(received.key()) : message;
            sendTo.forEach(queue -> template.get().send(queue, result));
        }
    }
}
