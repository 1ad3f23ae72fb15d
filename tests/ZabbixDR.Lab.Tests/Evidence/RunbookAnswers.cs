using System.Globalization;
using System.Text.RegularExpressions;

namespace ZabbixDR.Lab.Tests;

/// <summary>What an operator of the lab enters where the runbook says "Type:".</summary>
internal sealed class RunbookAnswers(TwoSiteLab lab, string patroniPassword)
{
    public string ArchiveKey { get; set; } = "";

    public string DamagedFile { get; set; } = "";

    /// <summary>The target of a point-in-time recovery.</summary>
    public DateTimeOffset Target { get; set; }

    /// <summary>Reads Patroni's password for etcd, so the database hosts must still run.</summary>
    public static async Task<RunbookAnswers> ReadAsync(TwoSiteLab lab)
    {
        if (lab.Plan.Generation.IsSingle)
        {
            return new(lab, "");
        }

        var patroni = (await lab.ExecCheckedAsync("pg-siteA", "cat", lab.HostPaths.PatroniFile)).Output;
        return new(lab, Regex.Match(patroni, @"(?s)etcd3:.*?password: '?(\w+)").Groups[1].Value);
    }

    /// <summary>The input for a question, given the output of the command before.</summary>
    public string Answer(string question, string shown)
    {
        return question.Split([',', '.'])[0] switch
        {
            "the password of root in etcd" => $"{EtcdRoot()}\n{EtcdRoot()}",
            "Patroni's password for etcd" => $"{patroniPassword}\n{patroniPassword}",
            "the key of the configuration archives" => ArchiveKey,
            "a time before the mistake" =>
                Target.ToString("yyyy-MM-dd HH:mm:ss.ffffff+00", CultureInfo.InvariantCulture),
            "the name of the last backup that stopped before that time" =>
                Regex.Matches(shown, @"backup: (\d{8}-\S+)")[^1].Groups[1].Value,
            "the path of the damaged file" => DamagedFile,
            "the word latest" => "latest",
            "the running member with the least lag in the list" => "pg-siteA",
            _ => throw new InvalidOperationException($"What is {question}?"),
        };

        string EtcdRoot() => File.ReadAllText(Path.Combine(lab.OperatorFolder, "etcd-root-password")).Trim();
    }
}
