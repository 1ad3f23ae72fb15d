using Renci.SshNet;
using Renci.SshNet.Common;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>Reads private keys from files.</summary>
internal static class SshKeyFile
{
    private const string OpenSshBegin = "-----BEGIN OPENSSH PRIVATE KEY-----";
    private const string LockedPkcs8Begin = "-----BEGIN ENCRYPTED PRIVATE KEY-----";
    private static readonly byte[] s_openSshMagic = "openssh-key-v1\0"u8.ToArray();

    /// <summary>Reads a key, and decrypts it if necessary.</summary>
    /// <exception cref="DrException">
    /// Other users can read the file, the passphrase is missing or wrong, or the secret cannot be read.
    /// </exception>
    /// <exception cref="Exception">
    /// The file cannot be read or is no key: any exception of SSH.NET's decoders.
    /// </exception>
    public static PrivateKeyFile Load(string file, SshTarget target, CancellationToken cancellation)
    {
        if (PrivateFile.IsExposed(file))
        {
            throw SshErrors.IdentityExposed(target, file);
        }

        using var open = SmallFile.Open(file);
        var content = SmallFile.Read(open).ToArray();
        try
        {
            return new PrivateKeyFile(new MemoryStream(content));
        }
        catch (Exception error) when (error is SshPassPhraseNullOrEmptyException || IsLockedPkcs8(file, error))
        {
            var passphrase = target.Passphrase ?? throw SshErrors.IdentityLocked(target, file);
            return Decrypt(file, content, target, passphrase, cancellation);
        }
    }

    /// <summary>
    /// The public key, if it can be read without a passphrase: from an OpenSSH key itself or from its .pub file. Else
    /// null.
    /// </summary>
    public static byte[]? PublicHalf(string file)
    {
        try
        {
            var lines = File.Exists(file) ? SmallFile.ReadLines(file) : [];
            if (lines is [OpenSshBegin, .. var body])
            {
                var content = string.Concat(body.TakeWhile(line => !line.StartsWith('-')));
                return OpenSshPublicHalf(Convert.FromBase64String(content));
            }

            var publicFile = file + ".pub";
            return File.Exists(publicFile)
                ? Convert.FromBase64String(SmallFile.ReadText(publicFile).Split(' ')[1])
                : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException
            or FormatException or IndexOutOfRangeException)
        {
            return null;
        }
    }

    // SSH.NET tries to open such a key without a passphrase, and throws any exception of its decoder.
    private static bool IsLockedPkcs8(string file, Exception error) =>
        error is not (IOException or UnauthorizedAccessException)
        && SmallFile.ReadLines(file)[0] == LockedPkcs8Begin;

    // OpenSSH's PROTOCOL.key: magic, cipher, key derivation and its options, number of keys, unencrypted public keys.
    private static byte[] OpenSshPublicHalf(byte[] content)
    {
        var wire = new SshReader(content);
        wire.Skip(s_openSshMagic.Length);
        wire.String();
        wire.String();
        wire.String();
        wire.Number();
        return wire.String();
    }

    private static PrivateKeyFile Decrypt(
        string file, byte[] content, SshTarget target, SecretReference passphrase, CancellationToken cancellation)
    {
        var read = () => target.Session.Secrets.Read(passphrase, $"the passphrase of {file}", cancellation);
        return target.Session.Keys.Open(content, read)
            ?? throw SshErrors.IdentityPassphraseWrong(target, file, passphrase);
    }
}
