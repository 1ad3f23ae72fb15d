namespace ZabbixDR.Engine.Topology;

/// <summary>Reads the section <c>readiness</c>.</summary>
internal static class ReadinessSection
{
    // The timers of .NET can wait only some hours longer.
    private static readonly TimeSpan s_longestTimeout = TimeSpan.FromDays(49);

    /// <summary>Reads the section; null if the file has none.</summary>
    /// <param name="nodes">The nodes of the file.</param>
    public static ReadinessSettings? Read(YamlSection? section, IReadOnlyList<DrTopologyNode> nodes)
    {
        if (section?.Read<ReadinessSettings>() is not { } settings)
        {
            return null;
        }

        if (settings.Timeout == TimeSpan.Zero || settings.Timeout > s_longestTimeout)
        {
            section.Error("timeout", "readiness.timeout must be more than 0 and at most 49d.");
        }

        foreach (var id in settings.FailOnWarning?.Except(RegisteredCheck.Ids) ?? [])
        {
            section.Error("failOnWarning", () => $"readiness.failOnWarning: there is no readiness check {id}."
                + Nearest.Hint(id, RegisteredCheck.Ids));
        }

        var names = nodes.Select(node => node.Name).ToList();
        var accepted = section.Section("accepted");
        var findings = (accepted?.Named() ?? []).Select(one => ReadFinding(accepted!, one.Name, one.Section, names));
        return settings with { Accepted = [.. findings.OrderBy(finding => finding.Id, StringComparer.Ordinal)] };
    }

    /// <summary>The day of a time, as the file has it.</summary>
    public static string DayOf(DateTimeOffset time) =>
        time.UtcDateTime.ToString(KeyType.DateForm, CultureInfo.InvariantCulture);

    private static AcceptedFinding ReadFinding(YamlSection accepted, string id, YamlSection entry, List<string> nodes)
    {
        if (!RegisteredCheck.Ids.Contains(id))
        {
            accepted.KeyError(id, () => $"{entry.Path}: there is no readiness check with this id."
                + Nearest.Hint(id, RegisteredCheck.Ids));
        }

        var finding = entry.Read<AcceptedFinding>();
        if (finding.Reason.Length > 0 && string.IsNullOrWhiteSpace(finding.Reason))
        {
            entry.Error("reason", $"{entry.Path}.reason must say why the finding is accepted.");
        }

        if (entry.HasEmptyList("nodes"))
        {
            entry.Error("nodes", $"{entry.Path}.nodes is empty. Leave it out to accept the finding on every node.");
        }

        foreach (var node in finding.Nodes.Except(nodes))
        {
            entry.Error("nodes", () => $"{entry.Path}.nodes: there is no node {node}.{Nearest.Hint(node, nodes)}");
        }

        return finding with { Id = id };
    }
}
