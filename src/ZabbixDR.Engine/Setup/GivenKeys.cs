using ZabbixDR.Engine.Configuration.Store;

namespace ZabbixDR.Engine.Setup;

/// <summary>The two keys that no copy in a repository has, and that the operator has given to fetch it.</summary>
internal sealed class GivenKeys(ManagementHostRequest request)
{
    /// <summary>Writes each key where the topology names it, if that is a free place in the restored folder.</summary>
    /// <returns>The files that were written.</returns>
    public List<string> Put(DrTopology topology)
    {
        var written = new List<string>();
        if (topology.Configuration?.Key is { Source: SecretSource.File, Name: var keyFile } && IsFree(keyFile))
        {
            Write(keyFile, Encoding.UTF8.GetBytes(request.Key.Reveal()));
        }

        // The key of another user would not open the nodes.
        var (given, named) = (request.Access, topology.Access);
        var isSameUser = given.User is null || named.User is null || given.User == named.User;
        if (isSameUser && File.Exists(given.IdentityFile) && named.IdentityFile is { } identity && IsFree(identity))
        {
            Write(identity, SmallFile.ReadBytes(given.IdentityFile));
        }

        return written;

        void Write(string path, byte[] content)
        {
            PrivateFolder.Create(Path.GetDirectoryName(path)!);
            WholeFile.Write(path, content, replace: false, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            written.Add(path);
        }
    }

    private bool IsFree(string path) =>
        TopologyCopy.IsWithin(Path.GetRelativePath(request.Folder, path)) && !Path.Exists(path);
}
