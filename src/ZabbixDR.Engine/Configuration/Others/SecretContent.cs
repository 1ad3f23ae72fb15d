using System.IO.Compression;
using System.Security.Cryptography;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Configuration.Others;

/// <summary>Recognises copies of password hashes and keys, which can have any name.</summary>
internal static partial class SecretContent
{
    /// <summary>Why a file must not be archived unasked; null if it may.</summary>
    /// <param name="bytes">Its content.</param>
    /// <param name="keys">The module's keys.</param>
    /// <param name="hostKeys">The SHA-256 of each SSH host key.</param>
    public static LeftOutPath? Find(string path, byte[] bytes, IEnumerable<Secret> keys, IEnumerable<string> hostKeys)
    {
        var text = bytes is [0x1f, 0x8b, ..] ? Unzip(bytes) : Encoding.UTF8.GetString(bytes);
        var hash = Convert.ToHexString(SHA256.HashData(bytes));
        return text switch
        {
            _ when text is null || Compressed().IsMatch(path) =>
                new(path, "it is compressed, and may have password hashes"),
            _ when keys.Any(key => text.Contains(key.Reveal(), StringComparison.Ordinal)) =>
                new(path, "it has the module's own key", CanInclude: false),
            _ when PasswordHash().IsMatch(text) => new(path, "it has password hashes"),
            _ when hostKeys.Contains(hash, StringComparer.OrdinalIgnoreCase) || HostKeyInTar().IsMatch(text) =>
                new(path, "it has an SSH host key"),
            _ => null,
        };
    }

    private static string? Unzip(byte[] bytes)
    {
        using var gzip = new GZipStream(new MemoryStream(bytes), CompressionMode.Decompress);
        var (plain, buffer) = (new MemoryStream(), new byte[65536]);
        try
        {
            while (plain.Length <= OtherFileChoice.Largest && gzip.Read(buffer) is > 0 and var count)
            {
                plain.Write(buffer, 0, count);
            }
        }
        catch (InvalidDataException)
        {
            return null;
        }

        return plain.Length > OtherFileChoice.Largest ? null : Encoding.UTF8.GetString(plain.ToArray());
    }

    // The methods of crypt(5) and of htpasswd.
    [GeneratedRegex(@"\$(1|apr1|2[abxy]|5|6|7|g?y)\$([\w./=]+\$){1,3}[\w./]{22}")]
    private static partial Regex PasswordHash();

    [GeneratedRegex(@"ssh_host_\w+_key\0\0")]
    private static partial Regex HostKeyInTar();

    [GeneratedRegex(@"(\.(tar\.(xz|zst|bz2|lz4)|txz|tbz2?|zip|7z)|shadow[^/]*\.(xz|zst|bz2))\z")]
    private static partial Regex Compressed();
}
