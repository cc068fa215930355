package io.sluice.connect.cdc;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.sluice.connect.postgres.PgType;
import io.sluice.connect.postgres.ValueTexts;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Turns PostgreSQL's text of a value into JSON, from which the same value can be made again. Stateless. */
final class JsonValues {
    private static final Set<String> NO_NUMBERS = Set.of("NaN", "Infinity", "-Infinity", "-0");
    private static final Pattern WHOLE_HOURS = Pattern.compile("[+-]\\d\\d$");

    private JsonValues() {}

    static String of(PgType type, String text) {
        PgType element = type.element();
        if (element != null) {
            return array(element, text, each -> of(element, each));
        }
        return switch (type.name()) {
            case "bool" -> String.valueOf(text.equals("t"));
            case "int2", "int4", "int8", "oid" -> text;
            case "float4", "float8" -> isNumber(text) ? text : quote(text);
            case "money" -> quote(money(text, type.modifier()));
            case "bytea" -> base64(HexFormat.of().parseHex(text, 2, text.length()));
            case "timestamp" -> timestamp(text);
            case "timestamptz" -> timestamp(ValueTexts.inUtc(text));
            case "tstzrange", "tstzmultirange" -> quote(ValueTexts.inUtc(text));
            case "timetz" -> quote(WHOLE_HOURS.matcher(text).replaceFirst("$0:00"));
            default -> quote(text);
        };
    }

    private static String timestamp(String text) {
        return quote(hasUsualYear(text) ? text.replace(' ', 'T').replace("+00", "Z") : text);
    }

    /** Many readers of JSON drop the sign of a zero. */
    static boolean isNumber(String text) {
        return !NO_NUMBERS.contains(text);
    }

    /** Whether a date is in the years 1 to 9999. */
    static boolean hasUsualYear(String text) {
        return text.charAt(4) == '-' && !text.endsWith("BC");
    }

    /** The database's locale chooses the symbols. */
    private static String money(String text, int decimals) {
        BigDecimal amount = new BigDecimal(new BigInteger(text.replaceAll("\\D", "")), decimals);
        return (text.contains("-") || text.contains("(") ? amount.negate() : amount).toPlainString();
    }

    /** An array stays a text if JSON would lose its bounds, its delimiter, or where its elements begin. */
    static String array(PgType element, String text, Function<String, String> spell) {
        if (text.startsWith("[") && element.name().equals("money")) {
            int start = text.indexOf('{');
            return quote(text.substring(0, start)
                    + array(element, text.substring(start), spell)
                            .replace('[', '{')
                            .replace(']', '}')
                            .replace("\"", "")
                            .replace("null", "NULL"));
        } else if (!text.startsWith("{")
                || element.element() != null
                || !element.delimiter().equals(",")) {
            return quote(text);
        }
        StringBuilder json = new StringBuilder();
        int at = 0;
        while (at < text.length()) {
            int mark = "{,}".indexOf(text.charAt(at));
            if (mark >= 0) {
                json.append("[,]".charAt(mark));
                at++;
                continue;
            }
            boolean quoted = text.charAt(at) == '"';
            String ends = quoted ? "\"" : ",}";
            StringBuilder value = new StringBuilder();
            at += quoted ? 1 : 0;
            while (ends.indexOf(text.charAt(at)) < 0) {
                at += text.charAt(at) == '\\' ? 1 : 0;
                value.append(text.charAt(at++));
            }
            at += quoted ? 1 : 0;
            json.append(!quoted && "NULL".contentEquals(value) ? "null" : spell.apply(value.toString()));
        }
        return json.toString();
    }

    static String base64(byte[] bytes) {
        return '"' + Base64.getEncoder().encodeToString(bytes) + '"';
    }

    static String quote(String text) {
        StringBuilder json = new StringBuilder(text.length() + 2).append('"');
        JsonStringEncoder.getInstance().quoteAsString(text, json);
        return json.append('"').toString();
    }
}
