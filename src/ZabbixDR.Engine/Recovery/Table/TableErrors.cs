using ZabbixDR.Engine.Recovery.Copy.Space;

namespace ZabbixDR.Engine.Recovery.Table;

/// <summary>The errors of restoring one table.</summary>
internal static class TableErrors
{
    private const string ByHand =
        "To restore it by hand, make a copy with Invoke-PgRestoreDrill -Keep. "
        + "Its DumpCommand shows how to dump the table.";

    /// <error>The database has a table or another object with this name.</error>
    public static DrException TableExists(INode primary, TableRequest request) => DrException.Refusal(
        DrErrorKind.Precondition,
        primary.Name,
        $"Restoring {request.FullName}",
        "a table or another object with this name already exists",
        "Give the restored table another name with -NewName. Then compare the two, and copy over what is missing.");

    /// <error>The database does not have the table's schema.</error>
    public static DrException TableSchemaMissing(INode primary, TableRequest request) => DrException.Refusal(
        DrErrorKind.NotFound,
        primary.Name,
        $"Restoring {request.FullName}",
        $"there is no schema {SqlText.Identifier(request.Schema)}",
        "Create the schema first. If a dot is part of the table's name, put the name in double quotes: "
            + $"{PowerShellText.Quote(request.WithoutSchema.Table)}.");

    /// <error>The name of the table or its schema is longer than 63 bytes.</error>
    public static DrException TableNameTooLong(string name) => DrException.Refusal(
        DrErrorKind.InvalidInput,
        null,
        $"Reading the name {name}",
        "it is longer than 63 bytes, which is PostgreSQL's limit",
        "Specify the name as PostgreSQL shows it, or a shorter -NewName.");

    /// <error>The database did not have the table at the target.</error>
    public static DrException TableMissing(INode copy, TableRequest request) => DrException.Refusal(
        DrErrorKind.NotFound,
        copy.Name,
        $"Finding {request.Quote(request.OldName)} in the copy",
        "the database did not have this table at the target time",
        "Check the name, including its case and schema, and the target.");

    /// <error>The table cannot be restored on its own.</error>
    public static DrException TableUnfit(INode node, TableRequest request, string problem) => DrException.Refusal(
        DrErrorKind.Precondition,
        node.Name,
        $"Checking whether {request.Table} can be restored on its own",
        problem,
        ByHand);

    /// <error>The restore would run functions that are not safe for a superuser.</error>
    public static DrException TableRunsFunctions(INode node, TableRequest request, string functions) =>
        DrException.Refusal(
            DrErrorKind.Precondition,
            node.Name,
            $"Checking whether {request.Table} can be restored by a superuser",
            $"the table, or one linked to it by a foreign key, uses {functions}. "
                + "A superuser must not run that code on behalf of the table's owner",
            $"{ByHand} Load the dump as the owner of the table.");

    /// <error>The primary or a standby has too little disk space for the table and its WAL.</error>
    public static DrException TableRoomMissing(IReadOnlyList<DiskDemand> lacking) => DrException.Refusal(
        DrErrorKind.DiskFull,
        null,
        "Checking the free space for the table",
        string.Join("; ", lacking),
        "Free disk space there.").For(lacking[0].Node);
}
