using System.Text.Json.Serialization;

namespace ZabbixDR.Engine.PgBackRest.Info;

/// <summary>
/// Reads the strings of <see cref="InfoDocument"/>, made safe for display. Equal strings that follow each other soon
/// are read once: versions, prior sets and segments repeat from set to set, and there can be ten thousand sets.
/// </summary>
internal sealed class InfoText : JsonConverter<string>
{
    // A few slots are enough, because equal strings are close together. A slot keeps the last string of its hash; a
    // collision only costs one more string.
    private const int Slots = 256;
    private readonly string?[] _recent = new string?[Slots];

    public override string Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        if (reader.TokenType != JsonTokenType.String && reader.TokenType != JsonTokenType.PropertyName)
        {
            throw new JsonException($"Expected a string, but found {reader.TokenType}.");
        }

        ref var slot = ref _recent[SlotOf(ref reader)];
        if (slot is { } recent && reader.ValueTextEquals(recent))
        {
            return recent;
        }

        return slot = PgBackRestText.Printable(TextOf(ref reader));
    }

    public override string ReadAsPropertyName(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Read(ref reader, typeToConvert, options);

    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value);

    private static int SlotOf(ref Utf8JsonReader reader)
    {
        var hash = new HashCode();
        if (reader.HasValueSequence)
        {
            foreach (var part in reader.ValueSequence)
            {
                hash.AddBytes(part.Span);
            }
        }
        else
        {
            hash.AddBytes(reader.ValueSpan);
        }

        return hash.ToHashCode() & (Slots - 1);
    }

    // pgBackRest's messages may quote undecrypted bytes, which are not valid UTF-8.
    private static string TextOf(ref Utf8JsonReader reader)
    {
        try
        {
            return reader.GetString()!;
        }
        catch (InvalidOperationException)
        {
            return reader.HasValueSequence
                ? Encoding.UTF8.GetString(reader.ValueSequence)
                : Encoding.UTF8.GetString(reader.ValueSpan);
        }
    }
}
