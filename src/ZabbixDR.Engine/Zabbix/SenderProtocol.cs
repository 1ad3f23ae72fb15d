using System.Buffers.Binary;
using System.Text.Json.Nodes;

namespace ZabbixDR.Engine.Zabbix;

/// <summary>The request "sender data" and its answer (Zabbix manual, "Zabbix sender protocol", "Header").</summary>
internal static partial class SenderProtocol
{
    private const int HeaderSize = 13;
    private const int LongestAnswer = 64 * 1024;

    private static ReadOnlySpan<byte> Mark => "ZBXD\u0001"u8;

    /// <summary>Sends values of a host, and returns how many the server refused. It does not say which.</summary>
    /// <exception cref="IOException">The connection ended, or the answer is not a success.</exception>
    public static async Task<int> SendAsync(
        Stream connection, string host, IEnumerable<SenderValue> values, CancellationToken cancellation)
    {
        await connection.WriteAsync(Request(host, values), cancellation).ConfigureAwait(false);
        await connection.FlushAsync(cancellation).ConfigureAwait(false);
        var header = new byte[HeaderSize];
        var read = await connection.ReadAtLeastAsync(header, HeaderSize, throwOnEndOfStream: false, cancellation)
            .ConfigureAwait(false);
        var length = read < HeaderSize
            ? throw new IOException("it closed the connection without an answer")
            : BinaryPrimitives.ReadUInt32LittleEndian(header.AsSpan(Mark.Length));
        if (!header.AsSpan().StartsWith(Mark) || length > LongestAnswer)
        {
            throw new IOException("its answer is not that of a Zabbix server");
        }

        var answer = new byte[length];
        await connection.ReadExactlyAsync(answer, cancellation).ConfigureAwait(false);
        return RefusedIn(answer);
    }

    // Without a time, so that the clock of this machine does not matter.
    private static byte[] Request(string host, IEnumerable<SenderValue> values)
    {
        var data = new JsonArray();
        foreach (var value in values)
        {
            var row = new JsonObject { ["host"] = host, ["key"] = value.Key };
            if (value.Value is not null)
            {
                row["value"] = value.Value;
            }

            if (value.IsUnknown)
            {
                row["state"] = 1;
            }

            data.Add(row);
        }

        var body = JsonSerializer.SerializeToUtf8Bytes(new JsonObject { ["request"] = "sender data", ["data"] = data });
        var lengths = new byte[HeaderSize - Mark.Length];
        BinaryPrimitives.WriteInt32LittleEndian(lengths, body.Length);
        return [.. Mark, .. lengths, .. body];
    }

    private static int RefusedIn(byte[] answer)
    {
        try
        {
            var json = JsonNode.Parse(answer) as JsonObject;
            var info = $"{json?["info"]}";
            return $"{json?["response"]}" == "success" && Failed().Match(info) is { Success: true } failed
                ? int.Parse(failed.Groups[1].Value, CultureInfo.InvariantCulture)
                : throw new IOException($"it refused the request: {info}");
        }
        catch (JsonException error)
        {
            throw new IOException("its answer is not JSON", error);
        }
    }

    [GeneratedRegex("failed: ([0-9]{1,9});")]
    private static partial Regex Failed();
}
