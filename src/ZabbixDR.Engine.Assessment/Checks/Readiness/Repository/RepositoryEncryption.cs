namespace ZabbixDR.Engine.Checks.Readiness.Repository;

/// <summary>Whoever can read a repository's storage does not get Zabbix's database with it.</summary>
internal sealed class RepositoryEncryption : Check<IReadOnlyDictionary<int, bool>>
{
    private const string Expected = "encrypted";

    public override string Id => "repository.encryption";

    public override string Title => "Each repository is encrypted";

    public override string Tries =>
        "Reads the cipher in pgBackRest's configuration for each repository that it has opened with that cipher.";

    public override string? NotApplicable(DrTopology topology) => Sections.MissingPgBackRest(topology);

    public override StateParts Parts => StateParts.Nodes | StateParts.Backups;

    public override IEnumerable<DrCheck> Evaluate(
        DeploymentState state, IReadOnlyDictionary<int, bool> facts, CheckThresholds limits) =>
        state.Topology.PgBackRest!.Repositories.Select(repository => repository switch
        {
            _ when !facts.ContainsKey(repository.Number) =>
                Verdict.Skipped(null, $"repository {repository.Number} was not opened: see stanza.status"),
            _ when facts[repository.Number] =>
                Verdict.Pass(null, Expected, $"repository {repository.Number} is encrypted"),
            { AllowUnencrypted: true } => Verdict.Skipped(null, $"repository {repository.Number} has allowUnencrypted"),
            _ => Verdict.Warn(
                null,
                Expected,
                "not encrypted",
                $"repository {repository.Number} is not encrypted: anyone who can read its storage gets the database, "
                    + "with the passwords in Zabbix's macros and media types",
                "A repository in use cannot be encrypted, so do not give it a cipherPass. Add a new one with a "
                    + "cipherPass of its own, and remove this one when you no longer need its backups. To keep it as "
                    + "it is, give it allowUnencrypted: true in the topology file."),
        });

    protected override async Task<IReadOnlyDictionary<int, bool>> ReadAsync(
        CheckContext context, DeploymentState state, CancellationToken cancellation)
    {
        var (deployment, found) = (context.Deployment, new Dictionary<int, bool>());
        var server = context.Servers.FirstOrDefault(node => state.Answers(node.Name));
        foreach (var repository in state.Topology.PgBackRest!.Repositories
            .Where(one => server is not null && state.Backups.Value?.Repositories.Contains(one.Number) is true))
        {
            var host = RepositoryHost.Of(deployment, repository) ?? server!;
            var own = await deployment.SettingsOf(host, cancellation).PgBackRestAsync().ConfigureAwait(false);
            found[repository.Number] = own.Encrypts(deployment.PgBackRest.Stanza, repository.Number);
        }

        return found;
    }
}
