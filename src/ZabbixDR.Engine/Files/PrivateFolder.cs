using System.Security.AccessControl;
using System.Security.Principal;

namespace ZabbixDR.Engine.Files;

/// <summary>A folder on this machine for archives, snapshots, secrets or journals.</summary>
internal static class PrivateFolder
{
    /// <summary>Creates it for its user alone. An existing folder keeps the permissions that its owner chose.</summary>
    public static void Create(string path)
    {
        if (!OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            return;
        }

        // A share has the permissions that its team chose.
        var full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        var isShared = full is ['\\', '\\', ..] || new DriveInfo(full).DriveType == DriveType.Network;
        Directory.CreateDirectory(isShared ? full : Path.GetDirectoryName(full) ?? full);
        using var identity = WindowsIdentity.GetCurrent();
        var security = new DirectorySecurity();
        security.SetSecurityDescriptorSddlForm(Acl(identity.User!.Value), AccessControlSections.Access);
        security.CreateDirectory(path);
    }

    // Below C:\ and ProgramData, a folder inherits read access for all users. So this list is protected (P), and gives
    // full access (FA) to the user, SYSTEM and the administrators, also for what is created in it (OICI).
    private static string Acl(string user) => $"D:P(A;OICI;FA;;;{user})(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)";
}
