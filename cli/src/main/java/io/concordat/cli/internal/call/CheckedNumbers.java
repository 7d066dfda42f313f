package io.concordat.cli.internal.call;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.JsonMappingException;
import java.io.IOException;

/** Refuses numbers beyond the range of their type. Jackson reads the byte 200 as -56, and 1e999 as infinity. */
final class CheckedNumbers extends JsonParserDelegate {
    CheckedNumbers(JsonParser parser) {
        super(parser);
    }

    @Override
    public byte getByteValue() throws IOException {
        requireInRange(super.getByteValue() == getIntValue());
        return super.getByteValue();
    }

    @Override
    public float getFloatValue() throws IOException {
        requireInRange(Float.isFinite(super.getFloatValue()));
        return super.getFloatValue();
    }

    @Override
    public double getDoubleValue() throws IOException {
        requireInRange(Double.isFinite(super.getDoubleValue()));
        return super.getDoubleValue();
    }

    private void requireInRange(boolean fits) throws IOException {
        if (!fits) {
            throw JsonMappingException.from(this, getText() + " is out of range");
        }
    }
}
