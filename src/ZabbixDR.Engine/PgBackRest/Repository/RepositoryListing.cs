using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.PgBackRest.Repository;

/// <summary>
/// Reads <c>pgbackrest repo-ls --output=json</c> while it arrives: one line with an object that has one member for each
/// path (src/command/repo/ls.c). Only an incomplete member is held in memory.
/// </summary>
/// <param name="onFile">Receives each file.</param>
/// <param name="onFolder">Receives the path of each other entry.</param>
internal sealed class RepositoryListing(Action<RepositoryFile> onFile, Action<string>? onFolder = null)
    : WriteOnlyStream
{
    private const int LongestMember = 1 << 20;

    private byte[] _rest = [];
    private JsonReaderState _state;
    private bool _hasBegun;
    private bool _hasEnded;
    private Exception? _failure;

    /// <summary>The files of a short listing.</summary>
    /// <exception cref="JsonException">The document has another format.</exception>
    public static List<RepositoryFile> Files(string json, Action<string>? onFolder = null)
    {
        var files = new List<RepositoryFile>();
        using var listing = new RepositoryListing(files.Add, onFolder);
        listing.Write(Encoding.UTF8.GetBytes(json));
        listing.End();
        return files;
    }

    /// <exception cref="JsonException">The document has another format, or is incomplete.</exception>
    public void End()
    {
        if (!_hasEnded)
        {
            throw new JsonException(_failure?.Message ?? "The listing is incomplete.", _failure);
        }
    }

    // A failure waits for End: the program's exit code may explain it better.
    public override void Write(ReadOnlySpan<byte> buffer)
    {
        try
        {
            _rest = _hasEnded || _failure is not null ? [] : Read([.. _rest, .. buffer]).ToArray();
            _failure ??= _rest.Length > LongestMember ? new JsonException("An entry is longer than 1 MiB.") : null;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or FormatException)
        {
            _failure = error;
        }
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Write(buffer.Span);
        return ValueTask.CompletedTask;
    }

    public override void Flush()
    {
    }

    /// <returns>The bytes that need more to be understood.</returns>
    private ReadOnlySpan<byte> Read(byte[] bytes)
    {
        // pgBackRest prints warnings about its configuration before the answer.
        ReadOnlySpan<byte> text = bytes;
        while (!_hasBegun && text is not [(byte)'{', ..])
        {
            if (text.IndexOf((byte)'\n') is not (>= 0 and var end))
            {
                return text;
            }

            text = text[(end + 1)..];
        }

        var reader = new Utf8JsonReader(text, isFinalBlock: false, _state);
        _hasBegun = _hasBegun || reader.Read();
        for (var next = reader; next.Read(); reader = next)
        {
            if (_hasEnded = next.TokenType == JsonTokenType.EndObject)
            {
                return [];
            }

            if (!TryReadMember(ref next))
            {
                break;
            }
        }

        _state = reader.CurrentState;
        return text[(int)reader.BytesConsumed..];
    }

    private bool TryReadMember(ref Utf8JsonReader reader)
    {
        var path = reader.GetString()!;
        var (isFile, size, time) = (false, 0L, 0L);
        if (!reader.Read())
        {
            return false;
        }

        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var name = reader.ValueSpan;
            if (!reader.Read() || !reader.TrySkip())
            {
                return false;
            }

            isFile |= name.SequenceEqual("type"u8) && reader.ValueTextEquals("file"u8);
            size = name.SequenceEqual("size"u8) ? reader.GetInt64() : size;
            time = name.SequenceEqual("time"u8) ? reader.GetInt64() : time;
        }

        if (reader.TokenType != JsonTokenType.EndObject)
        {
            return false;
        }

        if (isFile)
        {
            onFile(new(SafeText.Of(path), size, DateTimeOffset.FromUnixTimeSeconds(time)));
        }
        else
        {
            onFolder?.Invoke(SafeText.Of(path));
        }

        return true;
    }
}
