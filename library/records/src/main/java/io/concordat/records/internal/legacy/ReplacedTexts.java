package io.concordat.records.internal.legacy;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A parser that returns other texts and keys in the place of some. */
public final class ReplacedTexts extends JsonParserDelegate {
    private final Map<String, String> texts;

    ReplacedTexts(JsonParser parser, Map<String, String> texts) {
        super(parser);
        this.texts = texts;
    }

    private @Nullable String replaced(@Nullable String text) {
        return text == null ? null : texts.getOrDefault(text, text);
    }

    @Override
    public @Nullable String getText() throws IOException {
        return replaced(super.getText());
    }

    @Override
    public @Nullable String getValueAsString() throws IOException {
        return replaced(super.getValueAsString());
    }

    @Override
    public @Nullable String getValueAsString(@Nullable String otherwise) throws IOException {
        return replaced(super.getValueAsString(otherwise));
    }

    @Override
    public @Nullable String nextTextValue() throws IOException {
        return replaced(delegate.nextTextValue());
    }

    @Override
    public @Nullable String nextFieldName() throws IOException {
        return replaced(delegate.nextFieldName());
    }

    @Override
    public @Nullable String currentName() throws IOException {
        return replaced(super.currentName());
    }

    @Override
    @SuppressWarnings("deprecation") // Older versions of Jackson call it.
    public @Nullable String getCurrentName() throws IOException {
        return currentName();
    }

    @Override
    public char[] getTextCharacters() throws IOException {
        return String.valueOf(getText()).toCharArray();
    }

    @Override
    public int getTextLength() throws IOException {
        return String.valueOf(getText()).length();
    }

    @Override
    public int getTextOffset() {
        return 0;
    }
}
