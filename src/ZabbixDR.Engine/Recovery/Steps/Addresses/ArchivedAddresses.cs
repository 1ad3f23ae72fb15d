using ZabbixDR.Engine.Configuration;
using ZabbixDR.Engine.Configuration.Addresses;
using ZabbixDR.Engine.Configuration.Archive;
using ZabbixDR.Engine.Configuration.Compare;
using ZabbixDR.Engine.Recovery.Steps.Configuration;
using ZabbixDR.Engine.Recovery.Steps.Hosts;

namespace ZabbixDR.Engine.Recovery.Steps.Addresses;

/// <summary>Finds the old addresses in the archives of a rebuild.</summary>
internal static partial class ArchivedAddresses
{
    private const string Pem = "-----BEGIN ";
    private const string HbaInData = "pg_hba.conf in the data directory";

    /// <summary>The archives, with what the new addresses and its own files mean for each node.</summary>
    /// <exception cref="DrException">Those of the nodes and of <see cref="ArchiveReader"/>.</exception>
    public static async Task<ArchivesToRestore> AddAsync(
        DeploymentSession deployment, ArchivesToRestore archives, bool admits, CancellationToken cancellation)
    {
        var moves = await MovedAddresses.FindAsync(deployment, archives, cancellation).ConfigureAwait(false);
        var nodes = await Task.WhenAll(archives.Nodes.Values.Select(WithMoveAsync)).ConfigureAwait(false);
        return archives with { Nodes = nodes.ToDictionary(node => node.Files.Name) };

        async Task<ArchivedNode> WithMoveAsync(ArchivedNode node)
        {
            var move = moves[node.Archive] is [_, ..] some
                ? await FindAsync(deployment, node, new(some, admits), cancellation).ConfigureAwait(false)
                : node.Move;
            return await HostOwnFiles.KeepAsync(deployment, node with { Move = move }, cancellation)
                .ConfigureAwait(false);
        }
    }

    /// <summary>The archived text files that have an old address, a rule for its network, or a certificate.</summary>
    /// <exception cref="DrException">Those of <see cref="ArchiveReader"/>.</exception>
    public static async Task<SortedDictionary<string, byte[]>> ReadAsync(
        DeploymentSession deployment, ArchivedNode archived, AddressChange change, CancellationToken cancellation)
    {
        var files = new SortedDictionary<string, byte[]>(StringComparer.Ordinal);
        var entries = archived.Files.Entries;
        var names = EntryDifference.ByContent(entries, entries.Select(entry => entry.Path).ToHashSet());
        var reader = await ArchiveReader.OpenAsync(deployment.Configuration, archived.Archive.Path, cancellation)
            .ConfigureAwait(false);
        await using (reader.ConfigureAwait(false))
        {
            await foreach (var (node, entry, member) in reader.ReadEntriesAsync(cancellation).ConfigureAwait(false))
            {
                if (node.Name == archived.Files.Name && entry.Size is > 0 and <= ServiceSettings.Largest
                    && await member.Content.ReadWholeAsync(cancellation).ConfigureAwait(false) is var content
                    && Text(content) is var text && !text.Contains('\0', StringComparison.Ordinal)
                    && (IsPem(text) || change.IsNamedIn(text) || change.Unadmitted(text).Any()))
                {
                    names[entry.Path].ToList().ForEach(path => files[path] = content);
                }
            }
        }

        return files;
    }

    /// <summary>The files that would still name an old address once the settings among them are edited.</summary>
    public static IEnumerable<string> Others(
        IEnumerable<KeyValuePair<string, byte[]>> files, ServiceSettings settings, AddressChange change) =>
        from file in files
        where !settings.Include(file.Key, file.Value) && change.IsNamedIn(Text(file.Value))
        where !ServiceSettings.IsGenerated(file.Value) && UnixPath.Extension(file.Key) != ".backup"
        select file.Key;

    private static async Task<HostMove> FindAsync(
        DeploymentSession deployment, ArchivedNode archived, AddressChange change, CancellationToken cancellation)
    {
        var node = deployment.Nodes.Get(archived.Files.Name);
        var settings = ServiceSettings.Of(archived.Files, node.Definition, deployment.Topology);
        var files = await ReadAsync(deployment, archived, change, cancellation).ConfigureAwait(false);
        var own = await new LiveSource(new ConfigurationSource(node, "root", [], []))
            .ReadAsync(files.Keys.ToHashSet(), cancellation).ConfigureAwait(false);
        var ours = files.Where(file => settings.Include(file.Key, file.Value)).ToList();
        var move = new HostMove(change).With(ours.ConvertAll(file => (file.Key, Text(file.Value))));
        var data = new HostMove(change).With([(HbaInData, string.Join('\n', archived.Files.HbaRules ?? []))]);

        // An earlier run has edited these. Restore-DrCluster goes on to the database only if no file is left to do.
        var done = move.Edits.Select(edit => edit.Path)
            .Where(path => own.GetValueOrDefault(path)?.SequenceEqual(change.Apply(path, files[path])) is true)
            .ToList();

        // Services that advertise a name are verified by that name, which a certificate still has.
        var isVerified = move.Edits.SelectMany(edit => edit.Lines).Any(Advertised().IsMatch)
            || HostAddresses.IpOf(node.Definition.Address) is not null;
        move = move with
        {
            Edits = [.. move.Edits.ExceptBy(done, edit => edit.Path)],
            DataLines = [.. data.Edits.SelectMany(edit => edit.Lines)],
            Unadmitted = [.. move.Unadmitted, .. data.Unadmitted],
            InPlace = done,
            IsAdvertised = isVerified,
            Others = [.. move.Others, .. Others(files, settings, change)],
        };
        var certificates = new NewCertificates(PemOf(files), PemOf(own));
        foreach (var path in PemOf(files).Keys)
        {
            move = With(move, deployment, node, certificates, path, isVerified && settings.Include(path, files[path]));
        }

        return move with
        {
            Supplied = await FindSuppliedAsync(node, archived.Files, move.InPlace.Except(done), cancellation)
                .ConfigureAwait(false),
        };
    }

    private static HostMove With(
        HostMove move, DeploymentSession deployment, INode node, NewCertificates certificates, string path,
        bool isVerified)
    {
        var others = deployment.Nodes.All.Select(one => one.Name).Except([node.Name]);
        var unfit = certificates.Unfit(path, move.Change.Moves.Where(one => !others.Contains(one.Owner)));
        var own = unfit.FindAll(one => one.Owner == node.Name);
        if (unfit.Count == 0)
        {
            return move;
        }

        if (certificates.Replacement(path, own.Count > 0 ? own : unfit) is { } supplied)
        {
            return move with { InPlace = [.. move.InPlace.Union(supplied)] };
        }

        // Without its key, a certificate is only a copy that some service trusts.
        var addresses = string.Join(" and ", unfit.Select(one => one.New).Distinct());
        var fault = certificates.Fault(path, own);
        return isVerified && own.Count > 0 && certificates.KeysOf(path) is [var key, ..]
            ? move with { UnfitCertificates = [.. move.UnfitCertificates, $"{path} (key {key}{fault})"] }
            : move with { Others = [.. move.Others, $"{path} (a certificate that is not for {addresses})"] };
    }

    private static async Task<IReadOnlyList<SuppliedFile>> FindSuppliedAsync(
        INode node, ManifestNode archived, IEnumerable<string> paths, CancellationToken cancellation)
    {
        var entries = EntryDifference.ByPath(archived.Entries);
        return
        [
            .. from now in (await LiveConfiguration.StatAsync(node, paths, cancellation).ConfigureAwait(false)).Values
               let old = entries[now.Path]
               where (now.Owner, now.Group, now.Mode) != (old.Owner, old.Group, old.Mode)
               select new SuppliedFile(now.Path, now.Sha256!, old.Owner, old.Group, old.Mode),
        ];
    }

    private static Dictionary<string, string> PemOf(IEnumerable<KeyValuePair<string, byte[]>> files) =>
        files.Select(file => (file.Key, Text: Text(file.Value))).Where(file => IsPem(file.Text)).ToDictionary();

    private static bool IsPem(string text) => text.Contains(Pem, StringComparison.Ordinal);

    private static string Text(byte[] content) => Encoding.UTF8.GetString(content);

    [GeneratedRegex("advertise|connect_address", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Advertised();
}
