using ZabbixDR.Engine.Nodes.Probes;
using ZabbixDR.Engine.PgBackRest.Config;

namespace ZabbixDR.Engine.Checks.Diagnosis;

/// <summary>
/// Repositories in an object store: its name, the connection, the certificate, the clock, and the answer of the store
/// to the keys, bucket and region in pgbackrest.conf of the node. Secrets are never read: the store says whether they
/// are right.
/// </summary>
/// <checks commands="Debug-DrDeployment">
/// <check id="s3">The object store was not checked: the status is Skipped or Error.</check>
/// <check id="s3.ok">The node's keys give access to the bucket.</check>
/// <check id="s3.bucket-missing">The object store has no such bucket.</check>
/// <check id="s3.certificate">The node does not trust the certificate of the object store.</check>
/// <check id="s3.clock-skew">The clocks of the node and the object store differ too much.</check>
/// <check id="s3.curl-missing">curl is not installed, so the connection cannot be checked.</check>
/// <check id="s3.denied">The access key is not allowed to list the bucket.</check>
/// <check id="s3.key-unknown">The object store does not know the access key.</check>
/// <check id="s3.name-unknown">The node cannot resolve the name of the endpoint.</check>
/// <check id="s3.no-answer">The request to the object store failed for another reason.</check>
/// <check id="s3.no-tls">The endpoint does not speak TLS correctly.</check>
/// <check id="s3.refused">The object store refused pgBackRest for another reason.</check>
/// <check id="s3.region-wrong">The bucket is in a different region.</check>
/// <check id="s3.secret-wrong">The secret of the access key is wrong.</check>
/// <check id="s3.settings-differ">The node's settings for the object store differ from the topology.</check>
/// <check id="s3.silent">The endpoint does not answer in time.</check>
/// <check id="s3.unreachable">Nothing accepts connections at the endpoint.</check>
/// <check id="s3.uri-style">The bucket's host name does not resolve: the store may need path-style URIs.</check>
/// </checks>
internal sealed class S3Diagnosis : ICheck
{
    public string Id => "s3";

    public string Title => "The object stores of the repositories work";

    public string? NotApplicable(DrTopology topology) => topology.PgBackRest is null
        ? "the topology file has no pgbackrest"
        : topology.PgBackRest.Repositories.Any(IsS3) ? null : "no repository has the type s3";

    public Task<IReadOnlyList<DrCheck>> RunAsync(CheckContext context, CancellationToken cancellation) =>
        CheckContext.OnEachAsync(
            context.NodesWith(IsS3), (node, stop) => OnNodeAsync(context, node, stop), cancellation);

    private static bool IsS3(RepositorySettings repository) => repository.Type == RepositoryType.S3;

    private async Task<IReadOnlyList<DrCheck>> OnNodeAsync(
        CheckContext context, INode node, CancellationToken cancellation)
    {
        var configuration = await context.Deployment.SettingsOf(node, cancellation).PgBackRestAsync()
            .ConfigureAwait(false);
        var results = new List<DrCheck>();
        foreach (var repository in RepositoryHost.ReachedBy(context.Deployment.Topology, node.Definition).Where(IsS3))
        {
            var probe = new DiagnosisProbe(this, node);
            var found = await CheckAsync(context, probe, configuration, repository, cancellation).ConfigureAwait(false);
            results.AddRange(found.Select(probe.Complete));
        }

        return results;
    }

    private static async Task<IReadOnlyList<DrCheck>> CheckAsync(
        CheckContext context,
        DiagnosisProbe probe,
        PgBackRestOnNode configuration,
        RepositorySettings repository,
        CancellationToken cancellation)
    {
        var store = ObjectStoreOnNode.Of(configuration, context.Deployment.PgBackRest.Stanza, repository);
        var drift = Drift(configuration, store, repository);
        if (store.Endpoint is null)
        {
            return [drift!];
        }

        DrCheck? fault;
        try
        {
            fault = await CheckConnectionAsync(probe, store, cancellation).ConfigureAwait(false)
                ?? await CheckUriStyleAsync(probe, store, cancellation).ConfigureAwait(false)
                ?? await CheckAnswerAsync(context, probe, store, repository, cancellation).ConfigureAwait(false);
        }
        catch (DrException failure)
        {
            fault = Verdict.Unknown(failure);
        }

        return (drift, fault) switch
        {
            (null, null) => [Verdict.Fine("ok", $"the node's keys give access to the bucket {store.Bucket}")],
            ({ } one, null) => [one],
            (null, { } one) => [one],
            var (first, second) => [first, second with { CausedBy = probe.Complete(first).Id }],
        };
    }

    private static DrCheck? Drift(
        PgBackRestOnNode configuration, ObjectStoreOnNode store, RepositorySettings repository)
    {
        var differences = store.Differences(repository);
        return differences.Count == 0 ? null : Verdict.Doubt(
            "settings-differ",
            $"{configuration.Path} differs from the topology file: {string.Join("; ", differences)}",
            "If the topology file is right, run Install-PgBackRestConfiguration. Otherwise correct the topology file.");
    }

    // Without a signature, a store answers with 403 or a redirection. Any answer will do. It has the store's clock.
    private static async Task<DrCheck?> CheckConnectionAsync(
        DiagnosisProbe probe, ObjectStoreOnNode store, CancellationToken cancellation)
    {
        var asked = await probe.RunAsync(store.Ask(), cancellation).ConfigureAwait(false);
        if (asked.ExitCode == 0)
        {
            var answered = Clock.Now;
            var clock = await NodeClock.ReadAsync(probe.Node, cancellation).ConfigureAwait(false);
            return CheckClock(probe, asked.Output, answered + clock.Skew);
        }

        var error = asked.Error.Trim().Split('\n')[^1];
        return OfCurl(asked.ExitCode, store.Address.Host, $"{store.Address}", error);
    }

    // The exit codes of curl(1).
    private static DrCheck OfCurl(int exitCode, string name, string address, string error) => exitCode switch
    {
        6 => Verdict.Fault(
            "name-unknown",
            $"the node cannot resolve the name {name}",
            "Correct repo-s3-endpoint, or DNS on the node."),
        7 => Verdict.Fault(
            "unreachable",
            $"nothing accepts connections at {address}: {error}",
            "Check that the store is running. Also check repo-storage-port, and any firewall between the node "
                + "and the store."),
        28 => Verdict.Fault(
            "silent",
            $"{address} does not answer: {error}",
            "Check that the store is running, and that no firewall drops packets. Until it answers, archiving stalls "
                + "and WAL accumulates on the primary."),
        58 or 60 or 77 => Verdict.Fault(
            "certificate",
            $"the node does not trust the certificate of {name}: {error}",
            "Set repo-storage-ca-file to the CA certificate of the store, or renew the certificate. "
            + "Do not use repo-storage-verify-tls=n: a man in the middle could read the backups."),
        35 or 56 => Verdict.Fault(
            "no-tls",
            $"{address} does not speak TLS correctly: {error}",
            "Check repo-storage-port, and which service listens there. "
            + "A store without TLS needs http:// before its endpoint, and pgBackRest 2.58 or later."),
        127 => Verdict.Doubt(
            "curl-missing",
            "curl is not installed, so the connection to the store cannot be checked",
            "Install curl on the node."),
        _ => Verdict.Fault("no-answer", $"{address} did not respond to curl: {error}", "See curl's error message."),
    };

    // S3 refuses a request whose time differs by 15 minutes (RequestTimeTooSkewed in the Amazon S3 API reference).
    private static DrCheck? CheckClock(DiagnosisProbe probe, string headers, DateTimeOffset own)
    {
        const string Header = "date:";
        var line = headers.Split('\n')
            .FirstOrDefault(line => line.StartsWith(Header, StringComparison.OrdinalIgnoreCase));
        var culture = CultureInfo.InvariantCulture;
        if (!DateTimeOffset.TryParse(line?[Header.Length..], culture, DateTimeStyles.AssumeUniversal, out var store))
        {
            return null;
        }

        var skew = own - store;
        probe.Saw("the clock of the node, compared with the store", $"{skew.TotalSeconds:0} s");
        var direction = skew < TimeSpan.Zero ? "behind" : "ahead of";
        return skew.Duration() < TimeSpan.FromMinutes(15) ? null : Verdict.Fault(
            "clock-skew",
            $"the clock of the node is {skew.Duration().TotalMinutes:0} min {direction} the store: it refuses requests",
            "See chronyc tracking or timedatectl on the node. "
            + "If all nodes have the same difference, the clock of the store is wrong.");
    }

    private static async Task<DrCheck?> CheckUriStyleAsync(
        DiagnosisProbe probe, ObjectStoreOnNode store, CancellationToken cancellation)
    {
        if (store.IsPathStyle || store.StorageHost is not null)
        {
            return null;
        }

        var host = $"{store.Bucket}.{store.Address.Host}";
        var resolved = await probe.RunAsync(NameLookup.Command(host), cancellation).ConfigureAwait(false);
        return resolved.ExitCode == 0 ? null : Verdict.Fault(
            "uri-style",
            $"pgBackRest uses the host name {host} for the bucket, and the node cannot resolve it",
            "Most stores other than Amazon S3 need repo-s3-uri-style=path. "
            + "Set uriStyle: path in the topology file, then run Install-PgBackRestConfiguration.");
    }

    // pgBackRest's info prints the answer of the store; its repo-ls does not. A missing stanza or a wrong passphrase is
    // no fault of the store.
    private static async Task<DrCheck?> CheckAnswerAsync(
        CheckContext context,
        DiagnosisProbe probe,
        ObjectStoreOnNode store,
        RepositorySettings repository,
        CancellationToken cancellation)
    {
        var pgBackRest = context.Deployment.PgBackRest;
        var (content, unread) = await DrException.TryAsync(
            () => pgBackRest.ReadAsync(probe.Node, repository.Number, cancellation)).ConfigureAwait(false);
        var failure = unread ?? content!.Failures.FirstOrDefault(IsOfStore);
        var refusal = failure is null ? null : S3Refusal.Find(failure.ProgramError);
        var answer = failure is null ? "the repository can be read" : refusal?.Answer ?? failure.Id;
        probe.Saw($"pgbackrest info --repo={repository.Number}", answer);
        return (failure, refusal) switch
        {
            (null, _) => null,
            (_, null) => Verdict.Fault("refused", failure),
            _ => Verdict.Fault(refusal.Id, refusal.Finding(store), refusal.Remedy),
        };
    }

    private static bool IsOfStore(DrException failure) =>
        S3Refusal.Find(failure.ProgramError) is not null
        || failure.Kind is not (DrErrorKind.NotFound or DrErrorKind.InvalidData or DrErrorKind.Authentication);
}
