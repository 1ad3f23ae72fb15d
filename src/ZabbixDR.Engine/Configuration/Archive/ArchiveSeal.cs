using System.Security.Cryptography;
using ZabbixDR.Engine.Nodes.Secrets;

namespace ZabbixDR.Engine.Configuration.Archive;

/// <summary>
/// Encrypts an archive, and proves that it is unchanged. The format is for openssl on any host
/// (docs/reference/security.md):
/// a line with an HMAC-SHA256 of all that follows it, then what <c>openssl enc -aes-256-cbc -pbkdf2</c> writes.
/// </summary>
internal static class ArchiveSeal
{
    /// <summary>The beginning of a sealed archive.</summary>
    private const string Mark = "hmac-sha256:";

    /// <summary>
    /// 32 characters. Nothing slows down guessing, since the HMAC can be tried without the derivation of the key.
    /// </summary>
    private const int ShortestKey = 32;

    private const int LineLength = 12 + (2 * SHA256.HashSizeInBytes) + 1;
    private const int SaltLength = 8;
    private const int KeyLength = 32;
    private const int BlockLength = 16;

    /// <summary>The default of openssl. The key is random, so more would not help.</summary>
    private const int Iterations = 10_000;

    /// <summary>Refuses a key that can be guessed.</summary>
    /// <exception cref="DrException"><c>ConfigurationKeyWeak</c>.</exception>
    public static Secret RequireStrong(Secret key) =>
        key.Reveal().Length >= ShortestKey ? key : throw ConfigurationKeyWeak(key.Reveal().Length);

    /// <summary>Writes a sealed archive to the beginning of an empty file.</summary>
    /// <param name="write">Writes the archive.</param>
    public static async Task WriteAsync(
        FileStream file, Secret key, Func<Stream, Task> write, CancellationToken cancellation)
    {
        file.Position = LineLength;
        using var hmac = new HMACSHA256(ProofKey(key));
        var proven = new CryptoStream(file, hmac, CryptoStreamMode.Write, leaveOpen: true);
        await using (proven.ConfigureAwait(false))
        {
            var salt = RandomNumberGenerator.GetBytes(SaltLength);
            await proven.WriteAsync((byte[])[.. "Salted__"u8, .. salt], cancellation).ConfigureAwait(false);
            using var aes = Cipher(key, salt);
            using var encryptor = aes.CreateEncryptor();
            var encrypted = new CryptoStream(proven, encryptor, CryptoStreamMode.Write, leaveOpen: true);
            await using (encrypted.ConfigureAwait(false))
            {
                await write(encrypted).ConfigureAwait(false);
            }
        }

        file.Position = 0;
        await file.WriteAsync(Line(hmac.Hash!), cancellation).ConfigureAwait(false);
    }

    /// <summary>Whether a file is a sealed archive.</summary>
    public static async Task<bool> IsSealedAsync(FileStream file, CancellationToken cancellation)
    {
        var start = new byte[Mark.Length];
        file.Position = 0;
        var read = await file.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, cancellation)
            .ConfigureAwait(false);
        file.Position = 0;
        return start.AsSpan(0, read).SequenceEqual(Encoding.ASCII.GetBytes(Mark));
    }

    /// <summary>Proves a sealed archive, and decrypts it. Nothing is decrypted before the proof.</summary>
    /// <returns>The archive; null if it is damaged or changed, or if another key sealed it.</returns>
    public static async Task<Stream?> OpenAsync(FileStream file, Secret key, CancellationToken cancellation)
    {
        const int SaltAt = LineLength + 8;
        var line = new byte[LineLength];
        file.Position = 0;
        await file.ReadAtLeastAsync(line, line.Length, throwOnEndOfStream: false, cancellation).ConfigureAwait(false);
        var proof = await HMACSHA256.HashDataAsync(ProofKey(key), file, cancellation).ConfigureAwait(false);
        if (!CryptographicOperations.FixedTimeEquals(line, Line(proof)))
        {
            return null;
        }

        var salt = new byte[SaltLength];
        file.Position = SaltAt;
        await file.ReadExactlyAsync(salt, cancellation).ConfigureAwait(false);
        using var aes = Cipher(key, salt);
        return new CryptoStream(file, aes.CreateDecryptor(), CryptoStreamMode.Read);
    }

    /// <summary>Whether a key decrypts the first block of a sealed archive to the header of gzip.</summary>
    public static async Task<bool> KeyFitsAsync(FileStream file, Secret key, CancellationToken cancellation)
    {
        var start = new byte[SaltLength + BlockLength];
        file.Position = LineLength + 8;
        await file.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, cancellation).ConfigureAwait(false);
        using var aes = Cipher(key, start[..SaltLength]);
        return aes.DecryptCbc(start[SaltLength..], aes.IV, PaddingMode.None) is [0x1f, 0x8b, 0x08, ..];
    }

    private static byte[] Line(byte[] proof) =>
        Encoding.ASCII.GetBytes($"{Mark}{Convert.ToHexStringLower(proof)}\n");

    // A key of its own: openssl takes it as an argument, which other users can see.
    private static byte[] ProofKey(Secret key)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"hmac:{key.Reveal()}"));
        return Encoding.ASCII.GetBytes(Convert.ToHexStringLower(hash));
    }

    private static Aes Cipher(Secret key, byte[] salt)
    {
        var derived = Rfc2898DeriveBytes.Pbkdf2(
            Encoding.UTF8.GetBytes(key.Reveal()), salt, Iterations, HashAlgorithmName.SHA256, KeyLength + BlockLength);
        var aes = Aes.Create();
        (aes.Key, aes.IV) = (derived[..KeyLength], derived[KeyLength..]);
        return aes;
    }

    /// <error>configuration.key is too short.</error>
    private static DrException ConfigurationKeyWeak(int length) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        "Reading configuration.key",
        $"it has {length} characters, and a key shorter than {ShortestKey} can be guessed",
        "Make a random one with: openssl rand -hex 32. Keep a copy outside the deployment: without it, nobody can open "
        + "the archives.");
}
