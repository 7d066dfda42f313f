package io.concordat.records;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.AccessorNamingStrategy;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.AnnotatedWithParams;
import com.fasterxml.jackson.databind.introspect.DefaultAccessorNamingStrategy;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import io.concordat.records.internal.version.MachineVersion;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Hides the getters of records from Jackson. They may mask a component, throw, or read the clock or the locale. */
final class ComponentsOnly extends BeanSerializerModifier {
    private static final long serialVersionUID = 1L;

    private final Form form;
    private final transient MachineVersion version;

    ComponentsOnly(Form form, MachineVersion version) {
        this.form = form;
        this.version = version;
    }

    static AccessorNamingStrategy.Provider naming() {
        return new DefaultAccessorNamingStrategy.Provider() {
            private static final long serialVersionUID = 1L;

            @Override
            public AccessorNamingStrategy forRecord(MapperConfig<?> config, AnnotatedClass type) {
                return new Naming(config, type);
            }
        };
    }

    @Override
    public List<BeanPropertyWriter> changeProperties(
            SerializationConfig config, BeanDescription bean, List<BeanPropertyWriter> writers) {
        Class<?> type = bean.getBeanClass();
        if (!type.isRecord()) {
            return writers;
        }
        Map<String, String> javaNames = new HashMap<>();
        bean.findProperties().forEach(property -> javaNames.put(property.getName(), property.getInternalName()));
        List<BeanPropertyWriter> kept = new ArrayList<>();
        for (BeanPropertyWriter writer : writers) {
            String name = javaNames.getOrDefault(writer.getName(), "");
            if (version.lacksComponent(type, name)) {
                continue;
            }
            if (writer.isUnwrapping() || writer.getAnnotation(JsonAnyGetter.class) != null) {
                kept.add(writer);
            } else if (Classes.hasComponent(type, name)) {
                kept.add(ComponentWriter.of(writer, form == Form.EXPLICIT ? field(type, name) : null));
            } else if (readBack(bean.getClassInfo(), writer.getName())) {
                kept.add(writer);
            }
        }
        if (creators(bean.getClassInfo()).findAny().isEmpty()) {
            sort(kept, bean.getClassInfo(), writer -> javaNames.getOrDefault(writer.getName(), ""));
        }
        return kept;
    }

    /** The order of Jackson 2.18 and later. In earlier versions it depends on which components are annotated. */
    private static void sort(
            List<BeanPropertyWriter> writers, AnnotatedClass type, Function<BeanPropertyWriter, String> javaName) {
        JsonPropertyOrder order = type.getAnnotation(JsonPropertyOrder.class);
        List<String> listed = order == null ? List.of() : List.of(order.value());
        int placed = (int) writers.stream()
                .takeWhile(each -> each.getMetadata().hasIndex()
                        || listed.contains(each.getName())
                        || listed.contains(javaName.apply(each)))
                .count();
        Comparator<BeanPropertyWriter> componentsFirst =
                Comparator.comparing(each -> !Classes.hasComponent(type.getRawType(), javaName.apply(each)));
        writers.subList(placed, writers.size()).sort(componentsFirst.thenComparing(BeanPropertyWriter::getName));
    }

    private static Stream<AnnotatedWithParams> creators(AnnotatedClass type) {
        return Stream.<AnnotatedWithParams>concat(type.getConstructors().stream(), type.getFactoryMethods().stream())
                .filter(creator -> creator.hasAnnotation(JsonCreator.class));
    }

    private static @Nullable Field field(Class<?> type, String name) {
        return Classes.valueFields(type).stream()
                .filter(field -> field.getName().equals(name))
                .findAny()
                .orElse(null);
    }

    /** Whether annotations make the reader depend on a property that is not a component. */
    private static boolean readBack(AnnotatedClass type, String name) {
        JsonTypeInfo typeInfo = type.getAnnotation(JsonTypeInfo.class);
        return type.hasAnnotation(JsonDeserialize.class)
                || type.hasAnnotation(JsonFormat.class)
                || (typeInfo != null && typeInfo.property().equals(name))
                || creators(type)
                        .flatMap(creator ->
                                IntStream.range(0, creator.getParameterCount()).mapToObj(creator::getParameter))
                        .map(parameter -> parameter.getAnnotation(JsonProperty.class))
                        .anyMatch(
                                property -> property != null && property.value().equals(name));
    }

    private static final class Naming extends DefaultAccessorNamingStrategy.RecordNaming {
        Naming(MapperConfig<?> config, AnnotatedClass type) {
            super(config, type);
        }

        @Override
        public @Nullable String findNameForRegularGetter(AnnotatedMethod method, String name) {
            return _fieldNames.contains(name) ? name : ifNeeded(method, super.findNameForRegularGetter(method, name));
        }

        @Override
        public @Nullable String findNameForIsGetter(AnnotatedMethod method, String name) {
            return ifNeeded(method, super.findNameForIsGetter(method, name));
        }

        /** An annotated getter may give a component its name in the bytes. */
        private @Nullable String ifNeeded(AnnotatedMethod method, @Nullable String property) {
            boolean needed = _config.getAnnotationIntrospector().findNameForSerialization(method) != null
                    || (property != null && !_fieldNames.contains(property) && readBack(_forClass, property));
            return needed ? property : null;
        }
    }
}
