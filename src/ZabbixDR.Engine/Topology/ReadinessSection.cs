namespace ZabbixDR.Engine.Topology;

/// <summary>Reads and writes the section <c>readiness</c>.</summary>
internal static class ReadinessSection
{
    private const string DateForm = "yyyy-MM-dd";
    private static readonly string[] s_statuses = ["warn", "fail", "error"];

    // The timers of .NET can wait only some hours longer.
    private static readonly TimeSpan s_longestTimeout = TimeSpan.FromDays(49);

    /// <summary>Reads the section; null if the file has none.</summary>
    /// <param name="nodes">The nodes of the file.</param>
    /// <param name="absolute">Makes the path of a file on this machine absolute.</param>
    public static ReadinessSettings? Read(
        YamlSection? section, IReadOnlyList<DrTopologyNode> nodes, Func<string?, string?> absolute)
    {
        if (section is null)
        {
            return null;
        }

        var settings = new ReadinessSettings
        {
            MaxBackupAge = section.Duration("maxBackupAge"),
            MaxFullBackupAge = section.Duration("maxFullBackupAge"),
            MaxArchiveAge = section.Duration("maxArchiveAge"),
            MaxSnapshotAge = section.Duration("maxSnapshotAge"),
            MaxConfigurationAge = section.Duration("maxConfigurationAge"),
            MaxDrillAge = section.Duration("maxDrillAge"),
            MaxRecordAge = section.Duration("maxRecordAge"),
            MinCertificateValidity = section.Duration("minCertificateValidity"),
            MaxClockSkew = section.Duration("maxClockSkew"),
            MinFreePercent = section.Integer("minFreePercent", 0, 100),
            Timeout = section.Duration("timeout"),
            Runbook = absolute(section.Text("runbook")),
            FailOnWarning = ReadIds(section, "failOnWarning"),
            Accepted = ReadAccepted(section.Section("accepted"), [.. nodes.Select(node => node.Name)]),
        };
        if (settings.Timeout == TimeSpan.Zero || settings.Timeout > s_longestTimeout)
        {
            section.Error("timeout", "readiness.timeout must be more than 0 and at most 49d.");
        }

        section.RejectOthers();
        return settings;
    }

    /// <summary>Writes the section, if there is one.</summary>
    public static void Write(YamlWriter text, ReadinessSettings? settings)
    {
        if (settings is null)
        {
            return;
        }

        text.Section("readiness", null, () =>
        {
            text.Duration("maxBackupAge", settings.MaxBackupAge);
            text.Duration("maxFullBackupAge", settings.MaxFullBackupAge);
            text.Duration("maxArchiveAge", settings.MaxArchiveAge);
            text.Duration("maxSnapshotAge", settings.MaxSnapshotAge);
            text.Duration("maxConfigurationAge", settings.MaxConfigurationAge);
            text.Duration("maxDrillAge", settings.MaxDrillAge);
            text.Duration("maxRecordAge", settings.MaxRecordAge);
            text.Duration("minCertificateValidity", settings.MinCertificateValidity);
            text.Duration("maxClockSkew", settings.MaxClockSkew);
            text.Value("minFreePercent", settings.MinFreePercent);
            text.Duration("timeout", settings.Timeout);
            text.File("runbook", settings.Runbook);
            if (settings.FailOnWarning is { } ids)
            {
                text.List("failOnWarning", ids);
            }

            if (settings.Accepted.Count > 0)
            {
                text.Section("accepted", null, () => WriteAccepted(text, settings.Accepted));
            }
        });
    }

    /// <summary>The day of a time, as the file has it.</summary>
    public static string DayOf(DateTimeOffset time) =>
        time.UtcDateTime.ToString(DateForm, CultureInfo.InvariantCulture);

    private static IReadOnlyList<string>? ReadIds(YamlSection section, string key)
    {
        var ids = section.Texts(key);
        foreach (var id in ids?.Except(RegisteredCheck.Ids) ?? [])
        {
            section.Error(key, () => $"{section.Path}.{key}: there is no readiness check {id}."
                + Nearest.Hint(id, RegisteredCheck.Ids));
        }

        return ids;
    }

    private static List<AcceptedFinding> ReadAccepted(YamlSection? section, List<string> nodes)
    {
        var accepted = new List<AcceptedFinding>();
        foreach (var (id, entry) in section?.Named() ?? [])
        {
            if (!RegisteredCheck.Ids.Contains(id))
            {
                section!.KeyError(id, () => $"{entry.Path}: there is no readiness check with this id."
                    + Nearest.Hint(id, RegisteredCheck.Ids));
            }

            var status = Enum.Parse<CheckStatus>(entry.RequiredWord("status", s_statuses) ?? "warn", ignoreCase: true);
            accepted.Add(new AcceptedFinding(id, status, ReadReason(entry), ReadUntil(entry))
            {
                Nodes = ReadNodes(entry, nodes),
            });
            entry.RejectOthers();
        }

        return [.. accepted.OrderBy(one => one.Id, StringComparer.Ordinal)];
    }

    private static string ReadReason(YamlSection entry)
    {
        var reason = entry.RequiredText("reason");
        if (reason is not null && string.IsNullOrWhiteSpace(reason))
        {
            entry.Error("reason", $"{entry.Path}.reason must say why the finding is accepted.");
        }

        return reason ?? "";
    }

    private static DateTimeOffset ReadUntil(YamlSection entry)
    {
        var text = entry.RequiredText("until");
        if (!DateOnly.TryParseExact(text, DateForm, CultureInfo.InvariantCulture, DateTimeStyles.None, out var day)
            && text is not null)
        {
            entry.Error("until", $"{entry.Path}.until must be a date as year-month-day, such as 2030-12-31.");
        }

        return new DateTimeOffset(day, new TimeOnly(23, 59, 59), TimeSpan.Zero);
    }

    private static IReadOnlyList<string> ReadNodes(YamlSection entry, List<string> known)
    {
        var nodes = entry.Texts("nodes");
        if (nodes is [])
        {
            entry.Error("nodes", $"{entry.Path}.nodes is empty. Leave it out to accept the finding on every node.");
        }

        foreach (var node in nodes?.Except(known) ?? [])
        {
            entry.Error("nodes", () => $"{entry.Path}.nodes: there is no node {node}.{Nearest.Hint(node, known)}");
        }

        return nodes ?? [];
    }

    private static void WriteAccepted(YamlWriter text, IReadOnlyList<AcceptedFinding> findings)
    {
        foreach (var finding in findings)
        {
            text.Section(finding.Id, null, () =>
            {
                text.Value("status", YamlSection.Dashed(finding.Status.ToString()));
                text.Value("reason", finding.Reason);
                text.Value("until", DayOf(finding.Until));
                if (finding.Nodes.Count > 0)
                {
                    text.List("nodes", finding.Nodes);
                }
            });
        }
    }
}
