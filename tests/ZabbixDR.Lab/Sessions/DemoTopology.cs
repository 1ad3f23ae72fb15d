using System.Security.Cryptography;

namespace ZabbixDR.Lab;

/// <summary>
/// Completes the topology file of a running lab with what readiness asks for. Tests start from the file without it,
/// and a reset brings that one back.
/// </summary>
internal static class DemoTopology
{
    private const string KeyFile = "configuration.key";

    // The management host is the developer's machine. Timers there would outlive the lab.
    public const string Schedule =
        """

        # These jobs would run on this machine, and the demo installs nothing here.
        schedule:
          etcd-snapshot: never
          configuration: never
          restore-drill: never
          readiness: never

        """;

    public static void Write(TwoSiteLab lab)
    {
        var key = Path.Combine(lab.OperatorFolder, KeyFile);
        if (File.Exists(key)) return;
        var text = File.ReadAllText(lab.TopologyFile)
            .Replace(
                "The client certificate has no CN, so the password decides who speaks.",
                "The certificate with CN=root opens etcd also without a quorum.",
                StringComparison.Ordinal)
            .Replace("File: etcd/client.", "File: etcd/root.", StringComparison.Ordinal)
            .Replace("\nconfiguration:\n", $"\nconfiguration:\n  key: file:{KeyFile}\n", StringComparison.Ordinal);
        File.WriteAllText(lab.TopologyFile, text + Schedule);
        LabSecrets.WritePrivate(key, RandomNumberGenerator.GetHexString(64, lowercase: true));
    }
}
