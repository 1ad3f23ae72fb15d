using ZabbixDR.Engine.Files;
using ZabbixDR.Engine.Nodes.Probes;

namespace ZabbixDR.Engine.Checks.Trials;

/// <summary>
/// Evaluates certificates. A service serves the one that it loaded at its start, and loads the file at the next one, so
/// both must be valid. Each service of a node has one Pass, or one result for each fault.
/// </summary>
internal abstract class CertificateCheck : Check<NodeFact<CertificateReading[]>[]>
{
    public override StateParts Parts => NodeTrials.Parts;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, NodeFact<CertificateReading[]>[] facts, CheckThresholds limits)
    {
        var issuers = facts.SelectMany(one => one.Fact.Value ?? []).Where(reading => !reading.IsAuthority)
            .SelectMany(reading => reading.Certificates).Select(one => one.Issuer).ToHashSet();
        var forbidden = facts.ToLookup(
            one => one.Fact.Unknown is { } failure && SettingsReader.IsForbidden(state.Topology, failure));
        return forbidden[false]
            .SelectMany(one => one.Evaluate(readings => EvaluateService(one.Node, readings)))
            .Concat(forbidden[true].Select(one => one.Node).Distinct()
                .Select(node => Verdict.Skipped(node, "the login user cannot read the configuration")))
            .DefaultIfEmpty(Verdict.Skipped(null, "TLS is not used"));

        IEnumerable<DrCheck> EvaluateService(string? node, CertificateReading[] readings)
        {
            var results = readings.Select(reading => (Reading: reading, Life: Weakest(reading, issuers, state.At)))
                .OrderBy(one => one.Life?.Until)
                .Select(one => EvaluateOne(node, one.Reading, one.Life, state.At, limits.CertificateValidity)).ToList();
            return results.Where(result => result.Status != CheckStatus.Pass).ToList() is [_, ..] faults
                ? faults
                : results.Take(1);
        }
    }

    /// <summary>Reads files that the topology names.</summary>
    protected static NodeFact<CertificateReading[]> OfThisMachine(params CertificateFile[] files)
    {
        return new(null, "this machine", new([.. files.Where(file => file.Path is not null).Select(Read)]));

        static CertificateReading Read(CertificateFile file)
        {
            var name = $"the {file.Purpose} {file.Path}";
            try
            {
                var reading = CertificateReading.OfPem(name, SmallFile.ReadText(file.Path!));
                return reading with { IsAuthority = file.IsAuthority };
            }
            catch (Exception error) when (FileErrors.Knows(error))
            {
                return new(name, []) { Unknown = error.Message };
            }
        }
    }

    // A file of CAs may keep an old one beside its successor, and the system's has many that nobody here uses.
    private static CertificateLife? Weakest(CertificateReading reading, HashSet<string> issuers, DateTimeOffset now)
    {
        if (!reading.IsAuthority)
        {
            return reading.Certificates.MinBy(one => one.From > now ? DateTimeOffset.MinValue : one.Until);
        }

        var newest = reading.Certificates.OrderBy(one => one.From > now).ThenByDescending(one => one.Until)
            .DistinctBy(one => one.Subject).ToList();
        var used = newest.FindAll(one => issuers.Contains(one.Subject));
        return used.Union(newest.Where(root => used.Exists(one => one.Issuer == root.Subject))).MinBy(one => one.Until)
            ?? newest.FirstOrDefault();
    }

    private static DrCheck EvaluateOne(
        string? node, CertificateReading reading, CertificateLife? life, DateTimeOffset now, TimeSpan validity)
    {
        const string Renew = "Issue a new certificate. Then restart the services that use it, one node at a time.";
        var expected = $"valid for {Ages.Text(validity)}";
        if (reading.Unknown is { } reason)
        {
            var remedy = node is null
                ? "Correct the path in the topology file, or the permissions of the file."
                : "Check that the service is running and accepts new connections.";
            return Verdict.Unknown(node, $"{reading.Name} cannot be read: {reason}", remedy);
        }

        if (reading.Fault is not null || life is null)
        {
            const string Correct = "Correct the file, its permissions or the setting, before the service restarts.";
            var finding = $"{reading.Name} cannot be loaded: {reading.Fault}";
            return Verdict.Fail(node, expected, "unusable", finding, Correct);
        }

        var (actual, left) = ($"until {life.Until:u}", life.Until - now);
        var name = life == reading.Certificates[0] ? reading.Name : $"{life.Subject} in {reading.Name}";
        return life switch
        {
            _ when left <= TimeSpan.Zero => Verdict.Fail(node, expected, actual, $"{name} has expired", Renew),
            _ when life.From > now =>
                Verdict.Fail(node, expected, actual, $"{name} is not valid before {life.From:u}", Renew),
            _ when left < validity =>
                Verdict.Fail(node, expected, actual, $"{name} expires in {Ages.Text(left)}", Renew),
            _ => Verdict.Pass(node, expected, actual) with { Finding = $"{name} expires first: {life.Until:u}" },
        };
    }
}
