package io.sluice.connect.cdc;

import static io.sluice.connect.cdc.OlderValues.number;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The geometric types of {@link OlderValues}: objects with their well-known binary (WKB) and their text. Stateless. */
final class OlderShapes {
    private static final int POINT = 1;
    private static final int LINE_STRING = 2;
    private static final int POLYGON = 3;
    private static final int HAS_SRID = 0x20000000;
    private static final Pattern NUMBER = Pattern.compile("[\\w.+-]+");

    private OlderShapes() {}

    static String of(String type, String text) {
        List<String> numbers =
                NUMBER.matcher(text).results().map(found -> found.group()).toList();
        if (type.equals("point")) {
            return point(numbers);
        }
        String named = ",\"extensions\":{\"type\":\"" + type + "\"";
        String fields = switch (type) {
            case "line" ->
                "\"a\":%s,\"b\":%s,\"c\":%s"
                        .formatted(number(numbers.get(0)), number(numbers.get(1)), number(numbers.get(2)));
            case "circle" -> "\"center\":" + point(numbers.subList(0, 2)) + ",\"radius\":" + number(numbers.get(2));
            case "lseg" -> wkb(numbers, LINE_STRING, 2) + named + "}";
            case "path" ->
                wkb(numbers, LINE_STRING, numbers.size() / 2) + named + ",\"closed\":\"" + text.startsWith("(") + "\"}";
            case "box" ->
                ring(Stream.of(0, 1, 0, 3, 2, 3, 2, 1).map(numbers::get).toList()) + named + "}";
            case "polygon" -> ring(numbers) + named + "}";
            default -> postgis(HexFormat.of().parseHex(text));
        };
        return "{" + fields + ",\"text\":" + JsonValues.quote(text) + "}";
    }

    private static String point(List<String> numbers) {
        return "{\"x\":" + number(numbers.get(0)) + ",\"y\":" + number(numbers.get(1)) + "," + wkb(numbers, POINT)
                + "}";
    }

    private static String ring(List<String> numbers) {
        List<String> closed = new ArrayList<>(numbers);
        if (!numbers.subList(0, 2).equals(numbers.subList(numbers.size() - 2, numbers.size()))) {
            closed.addAll(numbers.subList(0, 2));
        }
        return wkb(closed, POLYGON, 1, closed.size() / 2);
    }

    private static String wkb(List<String> numbers, int... head) {
        byte[] bytes = new byte[1 + Integer.BYTES * head.length + Double.BYTES * numbers.size()];
        ByteBuffer out = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).put((byte) 1);
        IntStream.of(head).forEach(out::putInt);
        numbers.forEach(each -> out.putDouble(Double.parseDouble(each)));
        return "\"wkb\":" + JsonValues.base64(bytes) + ",\"srid\":null";
    }

    private static String postgis(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        in.order(in.get() == 1 ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN);
        return "\"wkb\":" + JsonValues.base64(bytes) + ",\"srid\":"
                + ((in.getInt() & HAS_SRID) == 0 ? "null" : String.valueOf(in.getInt()));
    }
}
