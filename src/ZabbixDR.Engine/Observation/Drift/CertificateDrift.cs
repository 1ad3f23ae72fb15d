namespace ZabbixDR.Engine.Observation.Drift;

/// <summary>
/// Finds the archived certificates with which a host could not join etcd any more. One that was only renewed since is
/// no difference: it works until it expires, or until its CA is replaced.
/// </summary>
internal static class CertificateDrift
{
    public static IEnumerable<Difference> In(DeploymentState state) =>
        state.Descriptions.Archived
            .SelectMany(node => node.Certificates.SelectMany(file => Of(state, node.Name, file)));

    private static IEnumerable<Difference> Of(DeploymentState state, string node, CertificateFile file)
    {
        var end = file.Content.Take(file.IsAuthority ? file.Content.Count : 1)
            .Max(one => one.NotAfter.ToUniversalTime());
        if (end < state.At)
        {
            yield return Unusable(Sides.TopologyAndArchive, "valid", $"has expired on {end:u}");
        }

        if (file.Stated is { } stated && !file.Fits(stated))
        {
            yield return Unusable(
                Sides.TopologyAndArchive, stated.Text, $"does not fit the topology's etcd.caFile ({stated.Text})");
        }

        var others = state.Descriptions.Hosts.SelectMany(host => host.Certificates, (host, File) => (host.Name, File))
            .Where(other => other.File.Use == file.Use && other.File.IsAuthority != file.IsAuthority).ToList();
        if (others is [var (name, first), ..] && !others.Exists(other => file.Fits(other.File)))
        {
            yield return Unusable(
                Sides.ClusterAndArchive, first.Text, $"does not fit {first.Name} on {name} ({first.Text})");
        }

        Difference Unusable(Sides sides, string expected, string reason) =>
            new(sides, Agreement.Certificates, node, file.Name, expected, file.Text)
            {
                Finding = $"{file.Name} in the archive ({file.Text}) {reason}",
                Files = file.Files,
            };
    }
}
