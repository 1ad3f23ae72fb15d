namespace ZabbixDR.Engine.PgBackRest.Restore;

/// <summary>
/// PostgreSQL takes each exit code of restore_command up to 125 for the end of the archive, and promotes
/// (RestoreArchivedFile in xlogarchive.c). Of pgBackRest's codes, only 1 means that. These pieces of shell code turn
/// every other failure into a code that stops the server.
/// </summary>
internal static class EndOfArchive
{
    /// <summary>Follows a call of archive-get, and ends the shell only if that call fails.</summary>
    public const string StopOnFailure = $" || exit $(($? == {NotFound} ? {NotFound} : {Fatal}))";

    private const string NotFound = "1";
    private const string Fatal = "126";

    /// <summary>Runs a call of archive-get, and ends the shell.</summary>
    public static string FetchAndExit(string fetch) => $"{fetch}; exit $(($? < 2 ? $? : {Fatal}))";

    /// <summary>
    /// Runs a call for each repository, and ends the shell. One call for all repositories would also say "not found"
    /// if the one that has the file fails (archiveGetFind in get.c).
    /// </summary>
    public static string FetchFromEachAndExit(string program, string get, string numbers) =>
        $"e={NotFound}; for r in {numbers}; do {program} --repo=$r --no-archive-async {get} && exit; "
        + $"[ $? = {NotFound} ] || e={Fatal}; done; exit $e";
}
