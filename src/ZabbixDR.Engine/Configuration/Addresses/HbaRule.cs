using System.Net;
using System.Numerics;

namespace ZabbixDR.Engine.Configuration.Addresses;

/// <summary>A rule with an IP address: in pg_hba.conf, in PgBouncer's file, or in a list of Patroni's.</summary>
internal sealed partial class HbaRule
{
    private const string Names = """(?:"[^"]*"|,\s*|[^\s"#,])+""";

    private readonly string _line;
    private readonly Match _match;
    private readonly IPNetwork _network;

    private HbaRule(string line, Match match, IPNetwork network) => (_line, _match, _network) = (line, match, network);

    /// <summary>The rule without its options, which may have a password.</summary>
    public string Text => string.Join(' ', Field("type"), Field("database"), Field("user"), Field("source"), Method);

    public bool IsForOneHost => _network.PrefixLength == AddressBits;

    public bool Rejects => Method == "reject";

    private int AddressBits => _network.BaseAddress.GetAddressBytes().Length * 8;

    private string Method => Field("method");

    /// <summary>The rule in a line; null if it has none.</summary>
    public static HbaRule? In(string line)
    {
        var match = Rule().Match(line);
        var mask = HostAddresses.IpOf(match.Groups["mask"].Value)?.GetAddressBytes()
            .Sum(one => BitOperations.PopCount(one));
        var prefix = int.TryParse(match.Groups["prefix"].Value, out var bits) ? bits : mask;
        return HostAddresses.IpOf(match.Groups["address"].Value) is { } network
            && prefix <= network.GetAddressBytes().Length * 8
            ? new HbaRule(line, match, new IPNetwork(network, prefix.Value))
            : null;
    }

    /// <summary>The rules in the data directories of a server. Only pgBackRest has the files themselves.</summary>
    /// <exception cref="DrException">Those of <see cref="NodeFiles"/>.</exception>
    public static async Task<IReadOnlyList<string>> ReadAsync(
        INode node, IEnumerable<string> data, CancellationToken cancellation)
    {
        var files =
            await Task.WhenAll(data.Select(one => NodeFiles.ReadTextAsync(node, $"{one}/pg_hba.conf", cancellation)))
            .ConfigureAwait(false);
        return [.. string.Join('\n', files).Split('\n').Select(line => In(line)?.Text).OfType<string>()];
    }

    // IPNetwork also matches an IPv4 address that is written as IPv6. PostgreSQL does not.
    public bool Contains(string address) => HostAddresses.IpOf(address) is { } ip
        && ip.AddressFamily == _network.BaseAddress.AddressFamily && _network.Contains(ip);

    /// <summary>Whether it treats all logins of another rule in the same way, apart from the address.</summary>
    public bool Covers(HbaRule other)
    {
        // The keyword all does not match replication.
        var isReplication = other.Field("database").Contains("replication", StringComparison.Ordinal);
        return Has("type", "host") && Has("user", "all") && Has("database", isReplication ? null : "all")
            && (Method == other.Method || (IsPassword(Method) && IsPassword(other.Method)));

        bool Has(string field, string? any) => Field(field) == other.Field(field) || Field(field) == any;

        static bool IsPassword(string method) => method is "md5" or "scram-sha-256";
    }

    /// <summary>The same line for one address.</summary>
    public string For(string address)
    {
        var source = _match.Groups["source"];
        return $"{_line[..source.Index]}{address}/{AddressBits}{_line[(source.Index + source.Length)..]}";
    }

    private string Field(string name) => _match.Groups[name].Value;

    [GeneratedRegex(
        $"""^\s*(?:-\s+)?["']?(?<type>host(?:(?:no)?(?:ssl|gssenc))?)\s+(?<database>{Names})\s+(?<user>{Names})\s+"""
        + @"(?<source>(?<address>[\da-fA-F.:]+)(?:/(?<prefix>\d+)|\s+(?<mask>[\da-fA-F.:]+)))\s+(?<method>[\w-]+)")]
    private static partial Regex Rule();
}
