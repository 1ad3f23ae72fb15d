using System.Text.RegularExpressions;

namespace ZabbixDR.Lab.Tests;

/// <summary>What an operator types to keep everything in the repository, and to get it back.</summary>
internal static class RepositoryOnly
{
    private static readonly string s_key = Path.GetTempFileName();

    public static string TurnOn(string topology)
    {
        File.WriteAllText(s_key, "3q2+7wABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhs=");

        // A discovered topology has a key of its own.
        var key = Regex.IsMatch(topology, "(?m)^  key: ") ? "" : $"\n  key: file:{s_key}";
        return Regex.Replace(topology, "(?m)^configuration:.*", $"$0{key}\n  inRepository: true");
    }

    /// <summary>Takes the key off site.</summary>
    public static void Keep(string key) => File.WriteAllText(s_key, File.ReadAllText(key));

    public static string Command(TwoSiteLab lab, string folder, string repository) =>
        $"Restore-DrManagementHost {folder} {lab.Plan.ConnectAddress(lab.Plan.FirstServer)} {repository} "
        + $"-Key file:{s_key} -User zabbixdr -IdentityFile {lab.OperatorFolder}/id_ed25519 "
        + $"-KnownHostsFile {lab.OperatorFolder}/known_hosts";
}
