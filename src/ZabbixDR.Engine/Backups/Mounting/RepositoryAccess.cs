namespace ZabbixDR.Engine.Backups.Mounting;

/// <summary>
/// Whether pgBackRest's user can work in a repository on a file system. A file server knows users by their numbers, and
/// these may differ between the nodes.
/// </summary>
internal sealed class RepositoryAccess(DeploymentSession deployment, INode node, RepositorySettings repository)
{
    private static readonly string s_find = NodeScript.Read("find-obstacle.sh");
    private static readonly TimeSpan s_answer = TimeSpan.FromSeconds(10);

    private string User => deployment.PgBackRest.UserOn(node.Definition);

    /// <summary>Reads what keeps the user out.</summary>
    /// <exception cref="DrException"><c>RepositoryStale</c>, and those of <see cref="INode"/>.</exception>
    public async Task<Obstacle> ReadAsync(CancellationToken cancellation)
    {
        var command = new ObservingCommand("sh", "-c", s_find, "zabbixdr", repository.Path)
        {
            User = User,
            TimeLimit = s_answer,
            Title = $"a script that looks at {repository.Path}",
        };
        return (await node.RunAsync(command, cancellation).ConfigureAwait(false)).Output.Trim().Split(' ', 3) switch
        {
            ["stale"] => throw RepositoryStale(),
            ["closed", var owner, var folder] => new Obstacle(IsNew: false, (owner, folder)),
            var other => new Obstacle(other is ["missing" or "unclaimed"], null),
        };
    }

    /// <summary>The number of the user on each node that shares the repository and answers.</summary>
    public async Task<Dictionary<string, string>> ReadNumbersAsync(CancellationToken cancellation)
    {
        var sharing = RepositoryHost.AllWithPgBackRest(deployment)
            .Where(one => RepositoryHost.ReachedBy(deployment.Topology, one.Definition).Contains(repository));
        var answers = await Task.WhenAll(sharing.Select(AskAsync)).ConfigureAwait(false);
        return answers.Where(one => one.Number is not null).ToDictionary(one => one.Name, one => one.Number!);

        async Task<(string Name, string? Number)> AskAsync(INode one)
        {
            var id = new ObservingCommand("id", "-u", "--", deployment.PgBackRest.UserOn(one.Definition));
            var (answer, _) = await DrException.TryAsync(() => one.RunAsync(id, cancellation)).ConfigureAwait(false);
            return (one.Name, answer?.Output.Trim());
        }
    }

    /// <summary>The error for a file of another owner, with a remedy that shuts no node out.</summary>
    /// <param name="owner">The number of its owner.</param>
    /// <param name="numbers">The result of <see cref="ReadNumbersAsync"/>.</param>
    /// <error>Files of the repository belong to a uid other than that of the database user.</error>
    public DrException RepositoryOwnerDiffers(string owner, string file, Dictionary<string, string> numbers)
    {
        var own = numbers.GetValueOrDefault(node.Name);
        var common = numbers.ContainsValue(owner) ? owner : numbers.Values.FirstOrDefault(one => one != own);
        var chown = repository.Type == RepositoryType.Nfs
            ? $"on {repository.Server}, run chown -R {own} on the repository in {repository.Export}"
            : $"run chown -R {User} {repository.Path}";
        var remedy = common switch
        {
            _ when owner == own => $"Run chmod u+rwx {file}, and check whether the export is read-only.",
            null => $"Make sure that no other host uses the repository as uid {owner}. Then {chown}.",
            _ => $"Do not change the owner of the repository: that locks the other node out. Give {User} the uid "
                + $"{common} on {node.Name}: stop the service that runs PostgreSQL, move a user that has this uid to "
                + $"a free one, run usermod -u {common} {User}, and "
                + $"find / -xdev -uid {own} -exec chown -h {User} {{}} + for each local disk.",
        };
        return DrException.Of(
            DrErrorKind.Permission,
            node.Name,
            $"Checking access to repository {repository.Number}",
            $"{file} belongs to uid {owner}, and {User} has uid "
                + string.Join(", ", numbers.Select(one => $"{one.Value} on {one.Key}")),
            remedy);
    }

    /// <error>The NFS file handle of the repository's mount is stale.</error>
    private DrException RepositoryStale() => DrException.Of(
        DrErrorKind.Precondition,
        node.Name,
        $"Checking access to repository {repository.Number}",
        "the file handle of the mount is stale: the server has removed or replaced the exported directory",
        $"Run Dismount-PgBackRestRepository {node.Name} -Repository {repository.Number} -Force, "
            + "then Mount-PgBackRestRepository.")
        .Advising(RepairCmdlets.Dismount, RepairCmdlets.Mount);

    /// <summary>What keeps the user out.</summary>
    /// <param name="IsNew">Whether the repository's directory is missing, or is empty and open to all.</param>
    /// <param name="Closed">The number of the owner and the path of a folder that the user cannot use.</param>
    internal sealed record Obstacle(bool IsNew, (string Owner, string Folder)? Closed);
}
