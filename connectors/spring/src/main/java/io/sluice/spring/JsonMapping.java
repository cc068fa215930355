package io.sluice.spring;

import com.fasterxml.jackson.databind.ObjectMapper;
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
        return new Jackson3(JsonMapper.shared());
    }

    /** The application's mapper if it has one. */
    static JsonMapping of(BeanFactory beans) {
        boolean jackson2 = SpringBootVersion.getVersion().startsWith("3.")
                && ClassUtils.isPresent(
                        "com.fasterxml.jackson.databind.ObjectMapper", JsonMapping.class.getClassLoader());
        return jackson2
                ? Jackson2.of(beans)
                : new Jackson3(beans.getBeanProvider(JsonMapper.class).getIfUnique(JsonMapper::shared));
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
        static JsonMapping of(BeanFactory beans) {
            return new Jackson2(beans.getBeanProvider(ObjectMapper.class)
                    .getIfUnique(() -> new ObjectMapper().findAndRegisterModules()));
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
