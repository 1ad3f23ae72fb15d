using ZabbixDR.Engine.Runs.Migrations;

namespace ZabbixDR.Engine.Runs.Plans;

/// <summary>Stores plans as readable JSON files.</summary>
public static class PlanFile
{
    /// <summary>Writes a plan, and reads it back.</summary>
    /// <param name="path">The absolute path of the file.</param>
    /// <param name="replace">Whether to replace an existing file.</param>
    /// <exception cref="DrException">
    /// <c>PlanFileExists</c>, <c>PlanFileInvalid</c>, and those of the file system.
    /// </exception>
    public static DrPlan Save(DrPlan plan, string path, bool replace)
    {
        RequireFree(path, replace);
        Write(path, JsonSerializer.SerializeToUtf8Bytes(plan, RunJson.Readable), replace);
        return Read(path);
    }

    /// <summary>Throws if the file exists and must not be replaced.</summary>
    /// <exception cref="DrException"><c>PlanFileExists</c>.</exception>
    public static void RequireFree(string path, bool replace)
    {
        if (!replace && File.Exists(path))
        {
            throw PlanFileExists(path);
        }
    }

    /// <summary>Reads a plan.</summary>
    /// <param name="path">The absolute path of the file.</param>
    /// <exception cref="DrException"><c>PlanFileInvalid</c>, and those of the file system.</exception>
    public static DrPlan Read(string path) => Read(path, Parse);

    /// <summary>Reads a plan file with the given parser.</summary>
    /// <exception cref="DrException"><c>PlanFileInvalid</c>, and those of the file system.</exception>
    internal static T Read<T>(string path, Func<byte[], T> parse)
    {
        try
        {
            return parse(SmallFile.ReadBytes(path, SmallFile.OwnFileLimit));
        }
        catch (Exception error) when (error is JsonException or InvalidDataException)
        {
            throw PlanFileInvalid(path, error);
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw FileErrors.From("Reading the plan", path, error);
        }
    }

    /// <exception cref="JsonException">It is not a plan.</exception>
    internal static DrPlan Parse(byte[] content) =>
        Upgrade.Plan(content).Deserialize<DrPlan>(RunJson.Readable)
            ?? throw new JsonException("the file contains no plan");

    internal static void Write(string path, byte[] content, bool replace)
    {
        try
        {
            WholeFile.Write(path, content, replace);
        }
        catch (Exception error) when (FileErrors.Knows(error))
        {
            throw !replace && File.Exists(path)
                ? PlanFileExists(path)
                : FileErrors.From("Writing the plan", path, error);
        }
    }

    /// <error>The plan file exists, and -Force is missing.</error>
    private static DrException PlanFileExists(string path) => DrException.Of(
        DrErrorKind.Precondition,
        null,
        $"Writing the plan {path}",
        "the file exists",
        "Specify another file, or replace this one with -Force.");

    /// <error>The file is not a valid plan.</error>
    private static DrException PlanFileInvalid(string path, Exception cause) => DrException.Of(
        DrErrorKind.InvalidData,
        null,
        $"Reading the plan {path}",
        cause.Message,
        "Create a new plan with New-DrPlan.",
        cause);
}
