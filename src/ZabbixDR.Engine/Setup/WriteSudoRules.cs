using ZabbixDR.Engine.Configuration.Store;
using ZabbixDR.Engine.Etcd.Snapshots;
using ZabbixDR.Engine.Nodes.Sudo;
using ZabbixDR.Engine.Patroni.Config;

namespace ZabbixDR.Engine.Setup;

/// <summary>Makes the rights of a login user: a sudoers file for the nodes, and the matching database role.</summary>
public static class WriteSudoRules
{
    private const string Folder = "/etc/sudoers.d/";

    /// <summary>Makes the rules.</summary>
    /// <param name="profile">What the user may do.</param>
    /// <param name="user">The login user; null for that of the topology.</param>
    /// <exception cref="DrException"><c>LoginUserUnnamed</c>, <c>LoginUserUnfit</c>.</exception>
    public static DrSudoRule For(DeploymentSession deployment, DrRightsProfile profile, string? user)
    {
        var login = user ?? deployment.Topology.Access.User ?? throw LoginUserUnnamed();
        return IsPlain(login) ? For(deployment, profile, login, Folder + login) : throw LoginUserUnfit(login);
    }

    private static DrSudoRule For(DeploymentSession deployment, DrRightsProfile profile, string user, string path)
    {
        var (topology, nodes) = (deployment.Topology, deployment.Nodes.All);
        if (profile != DrRightsProfile.Observe)
        {
            return new DrSudoRule
            {
                Profile = profile,
                User = user,
                Path = path,
                Nodes = [.. nodes.Select(node => node.Name)],
                Content = Operating(topology, user, path),
            };
        }

        var questions = Questions(deployment);
        return new DrSudoRule
        {
            Profile = profile,
            User = user,
            Path = path,
            Nodes = [.. nodes.Where(node => NeedsRules(topology, node.Definition)).Select(node => node.Name)],
            Content = Observing(topology, questions, user, path),
            ProgramPath = ObservingProgram.PathFor(user),
            Program = ObservingProgram.Text(questions),
            Sql = topology.Postgres is { } postgres ? MonitorRole.Sql(user, postgres.Database) : null,
        };
    }

    private static string Observing(
        DrTopology topology, IEnumerable<ObservingQuestion> questions, string user, string path)
    {
        var program = ObservingProgram.PathFor(user);
        return Text(
            $"# {path}: {topology.Name}, profile observe. For the Get- and Test- commands of ZabbixDR only.",
            $"# Each line is one question to {program}, in one argument. No pattern matches more than one character.",
            "# The topology file of this user needs postgres: { monitorUser: " + user + " }.",

            // With use_pty, a command ends through its terminal when the connection is lost.
            $"Defaults:{user} use_pty, !requiretty",
            questions.Select(question => new SudoRule(question.Command.User!, program, question.Pattern).For(user)));
    }

    // Only on these nodes do the observing commands run as another user.
    private static bool NeedsRules(DrTopology topology, DrTopologyNode node) =>
        RepositoryHost.Works(topology, node) || topology.Etcd?.SnapshotCopies.Contains(node.Name) is true
        || topology.Configuration?.Copies.Contains(node.Name) is true;

    private static List<ObservingQuestion> Questions(DeploymentSession deployment)
    {
        var topology = deployment.Topology;
        var questions = new List<ObservingQuestion>();
        if (topology.PgBackRest is not null)
        {
            var nodes = topology.Nodes.Where(node => RepositoryHost.Works(topology, node));
            questions.AddRange(deployment.PgBackRest.ObservingQuestions(nodes));
        }

        if (topology.Patroni is not null)
        {
            questions.Add(PatroniWatchdog.Question);
        }

        if (topology.Etcd is { SnapshotCopies.Count: > 0 } etcd)
        {
            questions.AddRange(SnapshotsOnNode.Questions(etcd.SnapshotNodeDirectory));
        }

        if (topology.Configuration is { Copies.Count: > 0 } configuration)
        {
            questions.Add(BackupsOnNode.Question(configuration.NodeDirectory));
        }

        return questions;
    }

    private static string Operating(DrTopology topology, string user, string path) => Text(
        $"# {path}: {topology.Name}, profile operate. Backups and recovery write files everywhere and run as",
        $"# the user of every service. {user} therefore has the rights of root: protect its key like root's.",
        "",
        $"Defaults:{user} use_pty, !requiretty",
        [$"{user} ALL=(ALL) {(topology.Access.BecomePassword is null ? "NOPASSWD" : "PASSWD")}: ALL"]);

    private static string Text(string first, string second, string third, string defaults, IEnumerable<string> rules) =>
        string.Concat(new[] { first, second, third, defaults }.Where(line => line.Length > 0).Concat(rules)
            .Select(line => line + "\n"));

    // The names that useradd(8) accepts. Other characters could have a meaning in sudoers and in SQL.
    private static bool IsPlain(string user) =>
        user.Length is > 0 and <= 32
        && user[0] != '-'
        && user.All(letter => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter) || letter is '_' or '-');

    /// <error>Neither access.user nor -User names the login user.</error>
    private static DrException LoginUserUnnamed() => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        "Writing sudo rules",
        "the topology file has no login user (access.user), and -User is missing",
        "Name the user with -User.");

    /// <error>The name of the login user is not valid for sudo rules.</error>
    private static DrException LoginUserUnfit(string user) => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        $"Writing sudo rules for {user}",
        "a user name may have only lower-case letters, digits, _ and -, and at most 32 characters",
        "Name another user with -User.");
}
