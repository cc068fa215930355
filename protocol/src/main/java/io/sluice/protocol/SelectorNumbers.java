package io.sluice.protocol;

import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/** Numbers in selectors: exact while they are whole and fit a long, else finite doubles. Null stands for unknown. */
public final class SelectorNumbers {
    public static final int MAX_CHARS = 40;

    private SelectorNumbers() {}

    /** Reads a decimal number with an optional sign, fraction and exponent. */
    public static @Nullable Number parse(String text) {
        int start = afterSign(text, 0);
        if (text.length() > MAX_CHARS || start == text.length() || end(text, start) != text.length()) {
            return null;
        }
        if (afterDigits(text, start) == text.length()) {
            if (text.length() - start < 19 || new BigInteger(text).bitLength() < Long.SIZE) {
                return Long.valueOf(text);
            }
        }
        return finite(Double.parseDouble(text));
    }

    /** Where the unsigned number at {@code start} ends; {@code start} if there is none. */
    static int end(String text, int start) {
        int whole = afterDigits(text, start);
        int end = text.startsWith(".", whole) ? afterDigits(text, whole + 1) : whole;
        if (whole == start && end <= start + 1) {
            return start;
        }
        if (text.startsWith("e", end) || text.startsWith("E", end)) {
            int exponent = afterSign(text, end + 1);
            return afterDigits(text, exponent) > exponent ? afterDigits(text, exponent) : end;
        }
        return end;
    }

    private static int afterSign(String text, int at) {
        return text.startsWith("-", at) || text.startsWith("+", at) ? at + 1 : at;
    }

    private static int afterDigits(String text, int from) {
        int at = from;
        while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9') {
            at++;
        }
        return at;
    }

    static int compare(Number left, Number right) {
        return left instanceof Long a && right instanceof Long b
                ? Long.compare(a, b)
                : Double.compare(indexed(left), indexed(right));
    }

    /** The same for numbers that compare as equal: the addition removes the sign of a zero. */
    static double indexed(Number number) {
        return number.doubleValue() + 0.0;
    }

    static @Nullable Number calculate(SelectorTerm.Op op, Number left, Number right) {
        double real = switch (op) {
            case ADD -> left.doubleValue() + right.doubleValue();
            case SUBTRACT -> left.doubleValue() - right.doubleValue();
            case MULTIPLY -> left.doubleValue() * right.doubleValue();
            default -> left.doubleValue() / right.doubleValue();
        };
        if (op != SelectorTerm.Op.DIVIDE && left instanceof Long a && right instanceof Long b) {
            long whole = switch (op) {
                case ADD -> a + b;
                case SUBTRACT -> a - b;
                default -> a * b;
            };
            // An overflow is off by a multiple of 2^64, rounding by far less.
            if (Math.abs(real - (double) whole) < 0x1p62) {
                return whole;
            }
        }
        return finite(real);
    }

    private static @Nullable Double finite(double value) {
        return Double.isFinite(value) ? value : null;
    }
}
