using System.Text.Json.Nodes;
using YamlDotNet.RepresentationModel;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Setup;

/// <summary>
/// The shell command that adds the peer login to pg_hba, in the place that owns the rules. The line goes first, because
/// the first matching rule decides. No command repeats the existing rules, which may contain a password.
/// </summary>
/// <param name="Place">What the command changes, as a sentence.</param>
/// <param name="IsForAll">Whether one run on any node serves the whole cluster.</param>
internal sealed partial record LocalLoginAdvice(string Place, string Command, bool IsForAll = false)
{
    private const string Section = "postgresql";
    private const string Key = "pg_hba";

    // Since Patroni 5.0, each role can have its own rules, and every member may get either role.
    private static readonly string[] s_roles = ["primary", "replica"];

    /// <summary>The line for a user.</summary>
    public static string Line(string user) => $"local all {user} peer";

    /// <summary>The advice for several nodes. Each command ends its line, so that it can be copied.</summary>
    public static string Text(IEnumerable<(string Node, LocalLoginAdvice Advice)> nodes) => string.Join(
        '\n',
        from one in nodes
        group one.Node by one.Advice into same
        let hosts = same.Key.IsForAll ? $"once, on {same.First()}" : $"on {string.Join(" and on ", same)}"
        select $"{same.Key.Place} To add the line, run this {hosts}:\n{same.Key.Command}");

    /// <summary>Finds the place as Patroni does (patroni/postgresql/config.py, replace_pg_hba).</summary>
    /// <param name="node">The server's node.</param>
    /// <param name="server">The server, with its data directory.</param>
    /// <param name="member">Patroni on that node; null for a single server.</param>
    /// <param name="dynamic">Patroni's dynamic configuration; null for a single server.</param>
    /// <param name="stop">Ends the wait.</param>
    /// <returns>Null if no command is known.</returns>
    /// <exception cref="DrException">Those of <see cref="INode"/>.</exception>
    public static async Task<LocalLoginAdvice?> ReadAsync(
        INode node, PostgresSettings server, DiscoveredMember? member, JsonObject? dynamic, CancellationToken stop)
    {
        if (member is not { Configuration: var own })
        {
            return await InServerFileAsync(node, server, null, dynamic, stop).ConfigureAwait(false);
        }

        var keys = s_roles.Select(role => KeyOf(role, own, dynamic?[Section] as JsonObject)).Distinct().ToList();
        var lists = keys.OfType<string>().ToLookup(key => own.Has(Section, key));
        List<LocalLoginAdvice?> places = [];
        if (lists[true].Any())
        {
            places.Add(await InPatroniFileAsync(member, server.User, [.. lists[true]], stop).ConfigureAwait(false));
        }

        if (lists[false].Any())
        {
            places.Add(InDynamicConfiguration(own.Path, server.User, lists[false]));
        }

        if (keys.Contains(null))
        {
            places.Add(await InServerFileAsync(node, server, member, dynamic, stop).ConfigureAwait(false));
        }

        return places.Aggregate((one, other) => one is null || other is null ? null : one.And(other));
    }

    /// <summary>The arguments of sed that add the line to these lists in a file of Patroni.</summary>
    /// <returns>None if the file lacks one of them.</returns>
    internal static string[] SedScripts(string text, string user, string[] keys)
    {
        var scripts = keys.Select(key => SedScript(text, user, key)).Distinct().ToList();
        return scripts.Contains(null) ? [] : [.. scripts.SelectMany(script => new[] { "-e", script! })];
    }

    private LocalLoginAdvice And(LocalLoginAdvice other) =>
        new($"{Place} {other.Place}", $"{Command} && {other.Command}");

    private static async Task<LocalLoginAdvice?> InServerFileAsync(
        INode node, PostgresSettings server, DiscoveredMember? member, JsonObject? dynamic, CancellationToken stop)
    {
        // Without the dynamic configuration, it is not known whether Patroni would overwrite the file.
        if ((member?.Configuration.File.DataDirectory ?? server.DataDirectory) is not { } data
            || (member is not null && dynamic is null))
        {
            return null;
        }

        var settings = await ServerSettings.ReadAsync(node, server.User, data, stop).ConfigureAwait(false);
        string[] sudo = ["sudo", "-u", server.User];
        return new(
            "The rules are in the file pg_hba.conf.",
            $"{ShellQuoting.Quote([.. sudo, .. Edit([$"1i {Line(server.User)}"], settings.HbaFile)])} && "
                + ShellQuoting.Quote([.. sudo, $"{settings.Programs}/pg_ctl", "reload", "-D", data]));
    }

    private static string? SedScript(string text, string user, string key)
    {
        var rules = PatroniLayers.Of("", [("", text)], []).Find(Section, key)?.Node;
        if (rules is not YamlSequenceNode { Children: [var first, ..] } list)
        {
            return null;
        }

        var (line, column) = ((int)first.Start.Line, (int)first.Start.Column - 1);
        var lead = text.Split('\n')[line - 1][..column];
        if (list.Style == YamlDotNet.Core.Events.SequenceStyle.Flow)
        {
            return $@"{line}s/^.\{{{column}\}}/&{Line(user)}, /";
        }

        return ItemLead().IsMatch(lead) ? $@"{line}i\{lead}{Line(user)}" : null;
    }

    // The list from which Patroni writes the rules of a server in this role; null if it leaves the file alone.
    private static string? KeyOf(string role, PatroniOnNode own, JsonObject? shared)
    {
        var file = HbaFileIn($"parameters_{role}") ?? HbaFileIn("parameters");
        var folder = own.Text(Section, "config_dir") ?? own.File.DataDirectory;
        var key = own.Has(Section, $"{Key}_{role}") || shared?[$"{Key}_{role}"] is not null ? $"{Key}_{role}" : Key;
        var hasRules = own.Has(Section, key) ? own.List(Section, key).Count > 0 : shared?[key] is JsonArray and not [];
        return hasRules && (file is null or "" || file == $"{folder?.TrimEnd('/')}/pg_hba.conf") ? key : null;

        string? HbaFileIn(string parameters) =>
            own.Text(Section, parameters, "hba_file") ?? (shared?[parameters] as JsonObject)?["hba_file"]?.ToString();
    }

    // --apply replaces a list as a whole. Only the section postgresql has pg_hba at this depth.
    private static LocalLoginAdvice InDynamicConfiguration(string file, string user, IEnumerable<string> keys)
    {
        var patronictl = ShellQuoting.Quote(["sudo", "patronictl", "-c", file]);
        var add = ShellQuoting.Quote(
            ["sed", .. keys.SelectMany(key => new[] { "-e", $@"/^  {key}:$/a\  - {Line(user)}" })]);
        return new(
            "Patroni keeps the rules in its dynamic configuration in etcd.",
            $"{patronictl} show-config | {add} | {patronictl} edit-config --apply - --force --quiet",
            IsForAll: true);
    }

    private static async Task<LocalLoginAdvice?> InPatroniFileAsync(
        DiscoveredMember member, string user, string[] keys, CancellationToken stop)
    {
        var own = member.Configuration;
        foreach (var file in own.Files.Reverse())
        {
            var text = await NodeFiles.ReadTextAsync(member.Node, file, stop, own.User).ConfigureAwait(false);
            if (text is not null && SedScripts(text, user, keys) is [_, ..] script)
            {
                // PGDG's unit has no ExecReload.
                string[] reload = ["sudo", "systemctl", "kill", "--kill-who=main", "--signal=HUP", member.Unit];
                return new(
                    $"Patroni keeps the rules under postgresql.{string.Join(" and ", keys)} in {file}.",
                    $"{ShellQuoting.Quote(["sudo", .. Edit(script, file)])} && {ShellQuoting.Quote(reload)}");
            }
        }

        return null;
    }

    private static string[] Edit(string[] script, string file) => ["sed", "-i", "--follow-symlinks", .. script, file];

    [GeneratedRegex("^ *- +$")]
    private static partial Regex ItemLead();
}
