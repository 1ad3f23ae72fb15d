using System.Collections.ObjectModel;
using System.Management.Automation.Host;

namespace ZabbixDR.Pipeline.Parameters;

/// <summary>The node from which a deployment is discovered. If it is not given, a person is asked for it.</summary>
internal static class FirstNode
{
    private const string Node = "Address of a server that runs PostgreSQL";
    private const string Login = "Login user there (empty: the ssh default)";

    /// <summary>Returns the address and the login user.</summary>
    /// <param name="host">The session's host.</param>
    /// <param name="address">The address, or an empty text.</param>
    /// <param name="user">The login user, or null.</param>
    /// <exception cref="DrException"><c>TopologySourceUnset</c>.</exception>
    public static (string Address, string? User) Find(PSHost host, string address, string? user)
    {
        if (address.Length > 0)
        {
            return (address, user);
        }

        if (!Confirmation.CanBeGiven(host))
        {
            throw TopologySourceUnset();
        }

        var questions = new Collection<FieldDescription> { new(Node) };
        if (user is null)
        {
            questions.Add(new(Login));
        }

        const string Message = "Your deployment is read from one of its servers, over SSH. Nothing is changed there.";
        var answers = host.UI.Prompt("New topology file", Message, questions);
        var server = $"{answers.GetValueOrDefault(Node)}".Trim();
        var login = user ?? $"{answers.GetValueOrDefault(Login)}".Trim();
        return server.Length == 0 ? throw TopologySourceUnset() : (server, login.Length == 0 ? null : login);
    }

    /// <error>New-DrTopology was not told where the deployment is.</error>
    private static DrException TopologySourceUnset() => DrException.Of(
        DrErrorKind.InvalidInput,
        null,
        "Creating the topology file",
        "the location of the deployment is not known",
        "Name a server that runs PostgreSQL, and the login user: "
        + "New-DrTopology ./zabbixdr.yaml -FromNode 10.1.0.11 -User zabbixdr. "
        + "If no server runs yet, describe each with -Node: Get-Help New-DrTopology -Examples.");
}
