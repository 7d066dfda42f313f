package io.concordat.records;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.LRUMap;
import com.fasterxml.jackson.databind.util.LookupCache;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.concordat.records.internal.version.MachineVersion;
import java.util.Locale;

/** Configures Jackson. This package uses what Jackson 2.14 offers, because the host program chooses the version. */
final class Mappers {
    static {
        JacksonJars.warnOfClash();
    }

    private Mappers() {}

    static ObjectMapper create(Class<?> root, Form form, MachineVersion version) {
        return builder(root, form, version, false).build();
    }

    /** For reading. It refuses what the versions of Jackson would read differently. */
    static ObjectMapper forRegularInput(Class<?> root, MachineVersion version) {
        return builder(root, Form.PLAIN, version, true)
                .addModule(Conversions.module())
                .addModule(KotlinDefaults.module())
                .build();
    }

    /** A mapper shares no cache with others: it would keep the classes of an unloaded application alive. */
    private static CBORMapper.Builder builder(Class<?> root, Form form, MachineVersion version, boolean regular) {
        CBORFactory factory = CBORFactory.builder()
                // The table of names is shared by all requests of a process: with it the result of one would depend
                // on those before it, and replicas would differ.
                .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                .configure(CBORGenerator.Feature.WRITE_MINIMAL_INTS, form == Form.PLAIN)
                .build();
        InputLimits.replaceThoseOf(factory);
        LookupCache<Object, JavaType> types = new LRUMap<>(16, 200);
        return CBORMapper.builder(factory)
                .typeFactory(TypeFactory.defaultInstance().withCache(types).withClassLoader(root.getClassLoader()))
                .annotationIntrospector(new SealedTypes(version, regular) {
                    private static final long serialVersionUID = 1L;

                    @Override
                    public JsonInclude.Value findPropertyInclusion(Annotated annotated) {
                        return form == Form.PLAIN ? super.findPropertyInclusion(annotated) : JsonInclude.Value.empty();
                    }

                    @Override
                    public Object findDeserializer(Annotated annotated) {
                        LaterComponent skipped = LaterComponent.of(annotated, version);
                        return skipped == null ? super.findDeserializer(annotated) : skipped;
                    }
                })
                .accessorNaming(ComponentsOnly.naming())
                .addHandler(new FormerSealedTypes())
                .addHandler(new SkippedComponents())
                .addModule(new SimpleModule("components").setSerializerModifier(new ComponentsOnly(form, version)))
                .addModule(new SimpleModule("versions").setDeserializerModifier(new LaterValues(version)))
                .addModule(new ScalarTypes())
                .addModule(new OptionalTypes())
                .addModule(new SetsAndMaps(form))
                .defaultLocale(Locale.US)
                .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                // Components are written in alphabetical order, so that the bytes do not depend on the JVM.
                .enable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
                .defaultPropertyInclusion(
                        JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS));
    }
}
