namespace ZabbixDR.Engine.Setup;

/// <summary>What the parts of a discovery share: the hosts found so far, and what the user must be told.</summary>
internal sealed class DiscoveredDeployment(
    DiscoveryRequest request, DiscoveredHosts ssh, PlatformLayout layout, IProgress<OperationMessage> messages)
{
    /// <summary>The connections.</summary>
    public DiscoveredHosts Ssh => ssh;

    /// <summary>The defaults of the first node's system.</summary>
    public PlatformLayout Layout => layout;

    /// <summary>The hosts, once for each role.</summary>
    public List<DiscoveredHost> Hosts { get; } = [];

    /// <summary>Comments for the file, by key.</summary>
    public Dictionary<string, string> Notes { get; } = DraftDefaults.Notes();

    /// <summary>Certificates to write beside the file, by path.</summary>
    public Dictionary<string, string> Files { get; } = new(StringComparer.Ordinal);

    /// <inheritdoc cref="TopologyDraft.IsRepositoryNew"/>
    public bool IsRepositoryNew { get; set; }

    /// <summary>A value, unless it is the default, which the file leaves out.</summary>
    public static string? UnlessDefault(string? value, string usual) => value == usual ? null : value;

    /// <summary>A path in the folder of the topology file.</summary>
    public string Beside(string path) => Path.Combine(Path.GetDirectoryName(request.Path) ?? "/", path);

    /// <summary>The place of a secret. A comment at its key asks for it.</summary>
    public SecretReference Secret(string key, string what, string name)
    {
        if (request.SecretDirectory is not { } folder)
        {
            Notes[key] = DraftDefaults.Provide(what, name);
            return DraftDefaults.Variable(name);
        }

        Notes[key] = $"{what} is not in this file. Write it into the file below, with mode 0600.";
        return new SecretReference(SecretSource.File, Path.Combine(folder, name));
    }

    /// <summary>Tells what could not be found out: now, and in a comment at a key.</summary>
    public void Warn(string key, string text)
    {
        Notes[key] = Notes.TryGetValue(key, out var earlier) ? $"{earlier}\n{text}" : text;
        messages.Report(new OperationMessage(IsWarning: true, text));
    }

    /// <summary>Runs a part that the file can do without. Its failure becomes a warning, and its result null.</summary>
    public async Task<T?> OrWarnAsync<T>(string key, string consequence, Func<Task<T?>> read)
        where T : class
    {
        try
        {
            return await read().ConfigureAwait(false);
        }
        catch (DrException failure)
        {
            Warn(key, $"{consequence} {failure.Message}");
            return null;
        }
    }

    /// <summary>Adds hosts, also those that SSH does not reach.</summary>
    /// <returns>The ones that it reaches.</returns>
    public async Task<IReadOnlyList<INode>> AddAsync(IEnumerable<DiscoveredHost> hosts, CancellationToken cancellation)
    {
        var reached = new List<INode>();
        var logins = hosts.Select(host => (host, ssh.ReachAsync(host.Address, cancellation))).ToList();
        foreach (var (host, login) in logins)
        {
            var node = await OrWarnAsync(
                "nodes",
                $"{host.Name} cannot be reached over SSH at {host.Address}.",
                async () => await login.ConfigureAwait(false)).ConfigureAwait(false);
            var ip = await ssh.ResolveAsync(host.Address, cancellation).ConfigureAwait(false);
            Hosts.Add(host with { Ip = ip, SshPort = node is null ? request.SshPort : node.Definition.SshPort });
            reached.AddRange(node is null ? [] : [node]);
        }

        return reached;
    }
}
