using System.Security.Cryptography;

namespace ZabbixDR.Engine.Files;

internal static class KeyFile
{
    private const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const int Bytes = 32;

    /// <summary>Writes a random key, as openssl rand -hex 32 does. It fails if the file exists.</summary>
    public static void Create(string path)
    {
        var key = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(Bytes));
        PrivateFolder.Create(Path.GetDirectoryName(path)!);
        WholeFile.Write(path, Encoding.ASCII.GetBytes($"{key}\n"), replace: false, Mode);
    }
}
