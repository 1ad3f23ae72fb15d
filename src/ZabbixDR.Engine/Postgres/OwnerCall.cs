namespace ZabbixDR.Engine.Postgres;

/// <summary>
/// Runs code as the owner of some tables in the session of a superuser, who has no password for that role. Planning a
/// query can run functions of the owner. After SET ROLE alone, they could take the superuser's role back; within a
/// SECURITY DEFINER function they cannot. A standby cannot create this function. Creating it is the only write that an
/// observing command may make, and it is rolled back.
/// </summary>
internal static class OwnerCall
{
    /// <summary>A script for psql. It only reads, and its rollback removes whatever the code has set.</summary>
    /// <param name="role">The role, as SQL.</param>
    /// <param name="body">PL/pgSQL. The script prints the rows of text that it returns.</param>
    /// <param name="argument">The value of its <c>$1</c>, as SQL.</param>
    public static string Script(string role, string body, string argument = "NULL") =>
        $"""
        BEGIN READ WRITE;
        CREATE FUNCTION pg_temp.as_owner(text) RETURNS SETOF text LANGUAGE plpgsql SECURITY DEFINER
            AS {SqlText.Literal(body)};
        ALTER FUNCTION pg_temp.as_owner(text) OWNER TO {role};
        SET LOCAL ROLE {role};
        SET TRANSACTION READ ONLY;
        SELECT * FROM pg_temp.as_owner({argument});
        ROLLBACK;

        """;
}
