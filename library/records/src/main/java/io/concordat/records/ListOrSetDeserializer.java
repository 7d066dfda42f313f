package io.concordat.records;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.dataformat.cbor.CBORParser;
import io.concordat.records.internal.legacy.ReplacedTexts;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashSet;
import org.jspecify.annotations.Nullable;

/** Reads a component of type {@code Collection} as a set if a set was written, because no list equals a set. */
final class ListOrSetDeserializer extends DelegatingDeserializer {
    static final int SET_TAG = 258;
    private static final long serialVersionUID = 1L;

    ListOrSetDeserializer(JsonDeserializer<?> list) {
        super(list);
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> list) {
        return new ListOrSetDeserializer(list);
    }

    @Override
    public JsonDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property)
            throws JsonMappingException {
        JavaType declared = context.getContextualType();
        JsonDeserializer<?> list = context.handleSecondaryContextualization(_delegatee, property, declared);
        return declared != null && declared.isTypeOrSuperTypeOf(Collection.class) ? newDelegatingInstance(list) : list;
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
        JsonParser source = parser instanceof ReplacedTexts old ? old.delegate() : parser;
        boolean set = source instanceof CBORParser cbor && cbor.getCurrentTag() == SET_TAG;
        Object list = _delegatee.deserialize(parser, context);
        return set ? new LinkedHashSet<>((Collection<?>) list) : list;
    }
}
