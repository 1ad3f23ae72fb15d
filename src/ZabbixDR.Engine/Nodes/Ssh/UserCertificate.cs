using Renci.SshNet;
using Renci.SshNet.Security;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>A user certificate from a file. Its key signs, from a file or from the agent.</summary>
internal sealed class UserCertificate : IPrivateKeySource
{
    private const string Suffix = "-cert-v01@openssh.com";

    private UserCertificate(HostAlgorithm signer, byte[] certificate) =>
        HostKeyAlgorithms = [new Algorithm(signer, certificate)];

    public IReadOnlyCollection<HostAlgorithm> HostKeyAlgorithms { get; }

    /// <summary>The existing files: those of CertificateFile, or else those beside the keys, as in ssh.c.</summary>
    public static IEnumerable<string> FilesOf(SshTarget target) => (target.CertificateFiles is [_, ..] named
        ? named
        : target.IdentityFiles.Select(key => $"{key}-cert.pub")).Where(File.Exists);

    /// <summary>Reads a certificate. Short-lived ones are renewed in place, so each login reads it.</summary>
    /// <exception cref="FormatException">The file is no certificate of one of the keys.</exception>
    public static UserCertificate Load(string file, IEnumerable<IPrivateKeySource> keys)
    {
        var certificate = SmallFile.ReadText(file).Split() is [var type, var text, ..]
            && type.EndsWith(Suffix, StringComparison.Ordinal)
            ? Convert.FromBase64String(text)
            : [];

        // Each offer counts against MaxAuthTries, so an RSA key makes only one, and not with SHA-1.
        var signer = keys.SelectMany(key => key.HostKeyAlgorithms)
            .Where(one => one.Name != "ssh-rsa" && !one.Name.EndsWith(Suffix, StringComparison.Ordinal))
            .FirstOrDefault(one => certificate.AsSpan().IndexOf(FieldsOf(one.Data)) > 0);
        return signer is null
            ? throw new FormatException($"{file} is not a certificate for a key that is in use")
            : new(signer, certificate);
    }

    // A certificate repeats the fields of its public key, without the name of the type (PROTOCOL.certkeys).
    private static byte[] FieldsOf(byte[] key) => key[(sizeof(int) + new SshReader(key).String().Length)..];

    private sealed class Algorithm(HostAlgorithm key, byte[] certificate)
        : HostAlgorithm(key.Name.Split('@')[0] + Suffix)
    {
        public override byte[] Data => certificate;

        public override byte[] Sign(byte[] data) => key.Sign(data);

        public override bool VerifySignature(byte[] data, byte[] signature) => key.VerifySignature(data, signature);
    }
}
