package io.sluice.spring;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.SpringBootVersion;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.json.JsonMapper;

/** Reads and writes JSON with the Jackson that the application's Spring Boot configures. Safe for any thread. */
sealed interface JsonMapping {
    @Nullable
    Object read(byte[] json, Type type);

    byte[] write(Object value);

    static JsonMapping byDefault() {
        return takesJackson2() ? Jackson2.byDefault() : new Jackson3(JsonMapper.shared());
    }

    /** The application's mapper if it has one. */
    static JsonMapping of(BeanFactory beans) {
        return takesJackson2()
                ? Jackson2.of(beans)
                : new Jackson3(beans.getBeanProvider(JsonMapper.class).getIfUnique(JsonMapper::shared));
    }

    /** Jackson 3 needs newer annotations than most releases of Spring Boot 3 have. */
    private static boolean takesJackson2() {
        ClassLoader loader = JsonMapping.class.getClassLoader();
        return ClassUtils.isPresent("org.springframework.boot.SpringBootVersion", loader)
                && SpringBootVersion.getVersion().startsWith("3.")
                && ClassUtils.isPresent("com.fasterxml.jackson.databind.ObjectMapper", loader);
    }

    record Jackson3(JsonMapper mapper) implements JsonMapping {
        @Override
        public @Nullable Object read(byte[] json, Type type) {
            return mapper.readValue(json, mapper.constructType(type));
        }

        @Override
        public byte[] write(Object value) {
            return mapper.writeValueAsBytes(value);
        }
    }

    /** A class of its own, which an application without Jackson 2 never loads. */
    record Jackson2(ObjectMapper mapper) implements JsonMapping {
        static JsonMapping byDefault() {
            return new Jackson2(defaultMapper());
        }

        static JsonMapping of(BeanFactory beans) {
            return new Jackson2(beans.getBeanProvider(ObjectMapper.class).getIfUnique(Jackson2::defaultMapper));
        }

        /** Treats unknown fields and dates as Jackson 3 and Spring Boot do. */
        private static ObjectMapper defaultMapper() {
            return new ObjectMapper()
                    .findAndRegisterModules()
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS);
        }

        @Override
        public @Nullable Object read(byte[] json, Type type) {
            try {
                return mapper.readValue(json, mapper.constructType(type));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public byte[] write(Object value) {
            try {
                return mapper.writeValueAsBytes(value);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
