package io.sluice.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The public types and members of the libraries that applications compile against. */
final class JavaSurface {
    private static final String LIBRARIES = "io\\.sluice\\.(client|protocol|local|testkit|jet|spring)\\..*";

    private JavaSurface() {}

    static Surface read() {
        Surface surface = new Surface();
        Ours.classes().stream()
                .filter(type -> type.getName().matches(LIBRARIES))
                .map(JavaClass::reflect)
                .filter(JavaSurface::isPublic)
                .forEach(type -> describe(type, surface));
        return surface;
    }

    private static boolean isPublic(Class<?> type) {
        return type == null || Modifier.isPublic(type.getModifiers()) && isPublic(type.getEnclosingClass());
    }

    private static void describe(Class<?> type, Surface surface) {
        String owner = type.getName();
        surface.add(owner, type.isAnnotation() ? "annotation" : type.isInterface() ? "interface" : "class");
        supertypes(type).forEach(parent -> surface.add(owner, "is " + name(parent)));
        for (Field field : type.getFields()) {
            if (isOurs(field)) {
                surface.add(owner, prefix(field) + name(field.getGenericType()) + " " + field.getName());
            }
        }
        Arrays.stream(type.getConstructors()).forEach(made -> surface.add(owner, "new" + parameters(made)));
        boolean open = !type.isSealed() && !type.isEnum() && !Modifier.isFinal(type.getModifiers());
        if (open) {
            surface.add(owner, "open to subtypes");
        }
        for (Method method : type.getMethods()) {
            if (isOurs(method) && !method.isBridge() && !isOfObject(method)) {
                String text = prefix(method) + name(method.getGenericReturnType()) + " " + method.getName()
                        + parameters(method);
                surface.add(owner, text);
                if (open && Modifier.isAbstract(method.getModifiers()) && method.getDefaultValue() == null) {
                    surface.require(owner, text);
                }
            }
        }
    }

    private static Stream<Class<?>> supertypes(Class<?> type) {
        return Stream.concat(Stream.of(type.getSuperclass()), Arrays.stream(type.getInterfaces()))
                .filter(Objects::nonNull)
                .flatMap(parent -> Stream.concat(Stream.of(parent), supertypes(parent)))
                // These give a type no members of its own, and the last differ between versions of the JDK.
                .filter(parent -> !parent.getName().matches("java\\.lang\\.(Object|Record|constant\\..*)"))
                .filter(JavaSurface::isPublic);
    }

    private static boolean isOurs(Member member) {
        return member.getDeclaringClass().getName().startsWith(Module.OURS) && !member.isSynthetic();
    }

    private static boolean isOfObject(Method method) {
        return Arrays.stream(Object.class.getMethods())
                .anyMatch(own -> own.getName().equals(method.getName())
                        && Arrays.equals(own.getParameterTypes(), method.getParameterTypes()));
    }

    private static String prefix(Member member) {
        return Modifier.isStatic(member.getModifiers()) ? "static " : "";
    }

    /** With the checked exceptions: a caller must catch a new one, and cannot catch one that is gone. */
    private static String parameters(Executable member) {
        String checked = names(Arrays.stream(member.getExceptionTypes())
                .filter(thrown -> !RuntimeException.class.isAssignableFrom(thrown)));
        String list = names(Arrays.stream(member.getGenericParameterTypes()));
        return "(" + (member.isVarArgs() ? list.replaceAll("\\[]$", "...") : list) + ")"
                + (checked.isEmpty() ? "" : " throws " + checked);
    }

    private static String names(Stream<? extends Type> types) {
        return types.map(JavaSurface::name).collect(Collectors.joining(", "));
    }

    private static String name(Type type) {
        return type.getTypeName().replaceAll("\\b(java\\.(lang|util)|io\\.sluice)\\.", "");
    }
}
