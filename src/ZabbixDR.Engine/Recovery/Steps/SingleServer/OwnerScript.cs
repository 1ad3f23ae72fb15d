namespace ZabbixDR.Engine.Recovery.Steps.SingleServer;

/// <summary>Runs a script that writes into a folder of PostgreSQL's owner, as that owner.</summary>
internal static class OwnerScript
{
    private const string Script =
        """
        set -eu
        mark=$1 folder=$2 user=$3; shift 3
        make_folder "$folder" "$user" 0700
        as_user "$user" sh -c "$@"
        mark "$mark"
        """;

    /// <summary>The command. It creates the folder first, and the mark once the script has succeeded.</summary>
    public static ChangingCommand Marking(
        string mark, string folder, string user, string script, params string[] arguments) =>
        AsOwner.Script(Script, [mark, folder, user, script, "zabbixdr", .. arguments]);
}
