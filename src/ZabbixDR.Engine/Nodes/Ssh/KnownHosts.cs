using System.Security.Cryptography;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>
/// The trusted host keys. The format is sshd(8), "SSH_KNOWN_HOSTS FILE FORMAT": plain, wildcard, negated and hashed
/// host patterns, <c>[host]:port</c>, and the markers <c>@revoked</c> and <c>@cert-authority</c>. Certificates are not
/// supported. The line of an authority trusts no key; it is kept only to explain the refusal.
/// </summary>
internal sealed class KnownHosts
{
    private const string HashMarker = "|1|";

    // The length of a SHA-1 hash, as in OpenSSH (hostfile.c, host_hash).
    private const int SaltLength = 20;
    private const string RevokedMarker = "@revoked";
    private const string AuthorityMarker = "@cert-authority";
    private readonly List<Entry> _entries;

    private KnownHosts(IReadOnlyList<string> files, List<Entry> entries)
    {
        Files = files;
        _entries = entries;
    }

    /// <summary>The files of the entries.</summary>
    public IReadOnlyList<string> Files { get; }

    /// <summary>Reads the files. A missing file has no entries.</summary>
    /// <exception cref="DrException">Those of <see cref="FileErrors"/>.</exception>
    public static KnownHosts Load(params IReadOnlyList<string> files) =>
        new(files, [.. files.SelectMany(file => Entries(file, LinesOf(file)))]);

    private static string[] LinesOf(string file)
    {
        try
        {
            return File.Exists(file) ? SmallFile.ReadLines(file, SmallFile.KnownHostsLimit) : [];
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From("Reading the known host keys", file, error);
        }
    }

    /// <summary>Parses lines. Invalid lines are skipped, as in ssh.</summary>
    public static KnownHosts Parse(string file, IEnumerable<string> lines) => new([file], [.. Entries(file, lines)]);

    /// <summary>The known key types of a host, such as <c>ssh-ed25519</c>.</summary>
    public IReadOnlySet<string> KeyTypes(string host, int port) => _entries
        .Where(entry => entry.Marker is null && entry.Matches(HostToken(host, port)))
        .Select(entry => entry.KeyType)
        .ToHashSet();

    /// <summary>
    /// A host's name for a new line. It is hashed if another line has a hashed name: the user wants to hide names then.
    /// </summary>
    public string NameFor(string host, int port)
    {
        var token = HostToken(host, port);
        if (!_entries.Exists(entry => entry.IsHashed))
        {
            return token;
        }

        var salt = RandomNumberGenerator.GetBytes(SaltLength);
        return $"{HashMarker}{Convert.ToBase64String(salt)}|{Convert.ToBase64String(Hash(salt, token))}";
    }

    /// <summary>Checks the key that a host presents.</summary>
    public HostKeyVerdict Judge(string host, int port, byte[] key)
    {
        var token = HostToken(host, port);
        var matching = _entries.Where(entry => entry.Matches(token)).ToList();
        if (matching.Find(entry => entry.Marker == RevokedMarker && IsKey(entry)) is { } revoked)
        {
            return revoked.Says(HostKeyTrust.Revoked);
        }

        var trusted = matching.Where(entry => entry.Marker is null).ToList();
        if (trusted.Find(IsKey) is { } same)
        {
            return same.Says(HostKeyTrust.Trusted);
        }

        return trusted.FirstOrDefault()?.Says(HostKeyTrust.Changed)
            ?? matching.Find(entry => entry.Marker == AuthorityMarker)?.Says(HostKeyTrust.CertificateOnly)
            ?? new HostKeyVerdict(HostKeyTrust.Unknown, null, null);

        bool IsKey(Entry entry) => entry.Key.AsSpan().SequenceEqual(key);
    }

    private static IEnumerable<Entry> Entries(string file, IEnumerable<string> lines) =>
        lines.Select((text, index) => Entry.Parse(text, file, index + 1)).OfType<Entry>();

    // ssh converts names to lower case before it looks them up or hashes them (OpenSSH sshconnect.c,
    // get_hostfile_hostname_ipaddr).
    private static string HostToken(string host, int port) =>
        port == 22 ? host.ToLowerInvariant() : $"[{host.ToLowerInvariant()}]:{port}";

    // HMAC-SHA1 of the host name, with the salt as the key (OpenSSH hostfile.c, host_hash).
    private static byte[] Hash(ReadOnlySpan<byte> salt, string token)
    {
#pragma warning disable CA5350 // The format requires SHA-1. It only hides names.
        return HMACSHA1.HashData(salt, Encoding.ASCII.GetBytes(token));
#pragma warning restore CA5350
    }

    private sealed record Entry(string File, int Line, string? Marker, string Hosts, string KeyType, byte[] Key)
    {
        public static Entry? Parse(string text, string file, int line)
        {
            var fields = text.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
            var marker = fields.Length > 0 && fields[0].StartsWith('@') ? fields[0] : null;
            var rest = marker is null ? fields : fields[1..];
            if (rest.Length < 3 || rest[0].StartsWith('#') || marker is not (null or RevokedMarker or AuthorityMarker))
            {
                return null;
            }

            var key = new byte[rest[2].Length];
            return Convert.TryFromBase64String(rest[2], key, out var length)
                ? new Entry(file, line, marker, rest[0], rest[1], key[..length])
                : null;
        }

        public bool IsHashed => Hosts.StartsWith(HashMarker, StringComparison.Ordinal);

        public HostKeyVerdict Says(HostKeyTrust trust) => new(trust, File, Line);

        public bool Matches(string token)
        {
            if (IsHashed)
            {
                return MatchesHash(token);
            }

            var patterns = Hosts.Split(',');
            return !patterns.Any(pattern => pattern.StartsWith('!') && MatchesPattern(pattern[1..], token))
                && patterns.Any(pattern => MatchesPattern(pattern, token));
        }

        private static bool MatchesPattern(string pattern, string token) =>
            System.IO.Enumeration.FileSystemName.MatchesSimpleExpression(pattern, token);

        private bool MatchesHash(string token)
        {
            var parts = Hosts[HashMarker.Length..].Split('|');
            var (salt, hash) = (new byte[64], new byte[64]);
            if (parts.Length != 2
                || !Convert.TryFromBase64String(parts[0], salt, out var saltLength)
                || !Convert.TryFromBase64String(parts[1], hash, out var hashLength))
            {
                return false;
            }

            return Hash(salt.AsSpan(0, saltLength), token).AsSpan().SequenceEqual(hash.AsSpan(0, hashLength));
        }
    }
}
