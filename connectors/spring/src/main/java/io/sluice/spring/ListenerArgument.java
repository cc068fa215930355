package io.sluice.spring;

import io.sluice.client.Delivery;
import io.sluice.protocol.LastFailure;
import io.sluice.protocol.Message;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Headers;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.messaging.handler.annotation.ValueConstants;
import org.springframework.messaging.support.GenericMessage;

/** Makes the value of one parameter of a listener. Safe for any thread. */
final class ListenerArgument {
    private final MethodParameter parameter;
    private final BodyConverter bodies;
    private final boolean batch;
    private final Part part;

    private interface Part {
        @Nullable
        Object of(Delivery delivery);
    }

    /** @param batch whether the parameter is a list with an element for each message */
    ListenerArgument(
            MethodParameter parameter, boolean batch, BodyConverter bodies, UnaryOperator<String> placeholders) {
        this.parameter = parameter;
        this.bodies = bodies;
        this.batch = batch;
        parameter.initParameterNameDiscovery(new DefaultParameterNameDiscoverer());
        if (batch && parameter.getParameterType() != List.class) {
            throw wrong("must be a List, since the listener has a batchSize");
        }
        ResolvableType declared = ResolvableType.forMethodParameter(parameter);
        ResolvableType type = batch ? declared.getGeneric(0) : declared;
        Header header = parameter.getParameterAnnotation(Header.class);
        this.part = header == null ? partOf(type) : header(header, type, placeholders);
    }

    @Nullable
    Object of(List<Delivery> deliveries) {
        if (!batch) {
            return part.of(deliveries.get(0));
        }
        List<@Nullable Object> values = new ArrayList<>();
        deliveries.forEach(delivery -> values.add(part.of(delivery)));
        return values;
    }

    private Part partOf(ResolvableType type) {
        Class<?> raw = type.toClass();
        if (parameter.hasParameterAnnotation(Headers.class)) {
            if (raw != Map.class) {
                throw wrong("has @Headers, so it must be a Map");
            }
            return Delivery::headers;
        } else if (raw == Delivery.class) {
            return delivery -> delivery;
        } else if (raw == Message.class) {
            return delivery -> Message.of(delivery.body())
                    .withKey(delivery.key())
                    .withHeaders(LastFailure.removeFrom(delivery.headers()));
        } else if (raw == org.springframework.messaging.Message.class) {
            Part body = body(type.getGeneric(0), true);
            return delivery ->
                    new GenericMessage<>(Objects.requireNonNull(body.of(delivery)), SluiceHeaders.of(delivery));
        } else if (raw == Optional.class) {
            Part body = body(type.getGeneric(0), false);
            return delivery -> Optional.ofNullable(body.of(delivery));
        }
        Payload payload = parameter.getParameterAnnotation(Payload.class);
        if (payload != null && !payload.expression().isEmpty()) {
            throw wrong("has an expression in @Payload: remove it, and take the whole body");
        }
        return body(type, !parameter.isOptional() && (payload == null || payload.required()));
    }

    private Part body(ResolvableType type, boolean required) {
        Type target = type.hasGenerics()
                ? GenericTypeResolver.resolveType(type.getType(), parameter.getContainingClass())
                : type.toClass();
        return delivery -> {
            Object value = bodies.read(delivery.body(), target);
            if (value == null && required) {
                throw wrong("needs a body, but the message has none: to take such messages, make it an Optional");
            }
            return value;
        };
    }

    private Part header(Header header, ResolvableType type, UnaryOperator<String> placeholders) {
        String name = header.name().isEmpty() ? parameter.getParameterName() : placeholders.apply(header.name());
        if (name == null) {
            throw wrong("has @Header without a name: give it one, or compile with -parameters");
        }
        String otherwise = header.defaultValue().equals(ValueConstants.DEFAULT_NONE)
                ? null
                : placeholders.apply(header.defaultValue());
        boolean required = header.required() && !parameter.isOptional() && type.toClass() != Optional.class;
        TypeDescriptor target = new TypeDescriptor(type, null, parameter.getParameterAnnotations());
        return delivery -> {
            Map<String, ?> headers = SluiceHeaders.ALL.contains(name) ? SluiceHeaders.of(delivery) : delivery.headers();
            String text = Objects.toString(headers.get(name), otherwise);
            if (text == null && required) {
                throw wrong("needs the header " + name + ", which the message lacks: send it, or set required = false");
            }
            return ApplicationConversionService.getSharedInstance()
                    .convert(text, TypeDescriptor.valueOf(String.class), target);
        };
    }

    private IllegalArgumentException wrong(String problem) {
        return new IllegalArgumentException("@SluiceListener " + parameter.getExecutable() + ": parameter "
                + (parameter.getParameterIndex() + 1) + " " + problem);
    }
}
