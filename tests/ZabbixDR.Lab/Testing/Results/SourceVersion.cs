using System.Security.Cryptography;
using System.Text;

namespace ZabbixDR.Lab;

/// <summary>Identifies the code that a test run has tested.</summary>
internal static class SourceVersion
{
    /// <summary>The commit, and a digest of the work tree: uncommitted changes are other code too.</summary>
    /// <param name="commit">The commit that is checked out.</param>
    /// <param name="root">The top of the work tree.</param>
    /// <param name="files">The files that git does not ignore. Some may have been deleted.</param>
    public static string Of(string commit, string root, IEnumerable<string> files)
    {
        using var digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var file in files.Order(StringComparer.Ordinal).Where(file => File.Exists(Path.Combine(root, file))))
        {
            digest.AppendData(Encoding.UTF8.GetBytes(file + '\0'));
            digest.AppendData(SHA256.HashData(File.ReadAllBytes(Path.Combine(root, file))));
        }

        return $"{commit} {Convert.ToHexString(digest.GetHashAndReset())}";
    }
}
