package io.concordat.records;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import java.lang.reflect.Field;
import org.jspecify.annotations.Nullable;

/**
 * Writes a component of a record. An empty optional is left out, so that adding one to a record changes no bytes. An
 * optional that is null must therefore be written.
 */
final class ComponentWriter extends BeanPropertyWriter {
    private static final long serialVersionUID = 1L;

    private ComponentWriter(BeanPropertyWriter base, PropertyName name) {
        super(base, name);
    }

    /** With {@code field}, the value is taken from there instead of from the accessor. */
    static BeanPropertyWriter of(BeanPropertyWriter base, @Nullable Field field) {
        ComponentWriter writer = new ComponentWriter(base, base.getFullName());
        if (field != null && field.getType() == base.getMember().getRawType()) {
            writer._field = field;
            writer._accessorMethod = null;
            return writer;
        }
        return OptionalTypes.includes(base.getType()) ? writer : base;
    }

    @Override
    protected BeanPropertyWriter _new(PropertyName name) {
        return new ComponentWriter(this, name);
    }

    @Override
    public void serializeAsField(Object owner, JsonGenerator out, SerializerProvider provider) throws Exception {
        if (OptionalTypes.includes(getType()) && getAnnotation(JsonSerialize.class) == null) {
            Object value = get(owner);
            if (value == null) {
                out.writeNullField(getName());
            }
            if (value == null || OptionalTypes.content(value).isEmpty()) {
                return;
            }
        }
        super.serializeAsField(owner, out, provider);
    }
}
