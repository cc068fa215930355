package io.sluice.protocol;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The body of a message in JSON: {@code body} where it is text, else {@code bodyBase64}. Stateless. */
public final class JsonBody {
    private static final String TEXT = "body";
    private static final String BASE64 = "bodyBase64";

    private JsonBody() {}

    /** For programs: all that is UTF-8 is text. @param field takes the name and the value */
    public static void write(byte[] body, BiConsumer<String, String> field) {
        write(body, text(body), field);
    }

    /**
     * For people. A body with control characters is no text then: they steer terminals, and take six times their size
     * in JSON.
     */
    public static void writeReadable(byte[] body, BiConsumer<String, String> field) {
        String text = text(body);
        boolean readable = text != null
                && text.chars().allMatch(letter -> !Character.isISOControl(letter) || Character.isWhitespace(letter));
        write(body, readable ? text : null, field);
    }

    /** For bytes that are no text whatever they look like, such as a compressed body. */
    public static void writeBytes(byte[] body, BiConsumer<String, String> field) {
        write(body, null, field);
    }

    private static void write(byte[] body, @Nullable String text, BiConsumer<String, String> field) {
        if (text == null) {
            field.accept(BASE64, Base64.getEncoder().encodeToString(body));
        } else {
            field.accept(TEXT, text);
        }
    }

    private static @Nullable String text(byte[] bytes) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            return null;
        }
    }
}
