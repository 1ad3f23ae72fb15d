using System.Reflection;
using System.Security.Cryptography;

namespace ZabbixDR.Engine.Runs;

/// <summary>The operator, the module's version, and the ids of runs and drills.</summary>
internal static partial class RunIdentity
{
    /// <summary>User and host.</summary>
    public static string Operator { get; } = $"{Environment.UserName}@{Environment.MachineName}";

    public static string ModuleVersion { get; } = typeof(RunIdentity).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "";

    /// <summary>The creation time in a run's id; null if the text is not an id.</summary>
    public static DateTimeOffset? TimeOf(string run)
    {
        var isTime = DateTimeOffset.TryParseExact(
            run.Split('-')[0], "yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal,
            out var time);
        return isTime ? time : null;
    }

    /// <summary>Whether a text has the form of <see cref="NewId"/>.</summary>
    public static bool IsId(string text) => TimeOf(text) is not null && Form().IsMatch(text);

    /// <summary>
    /// Creates an id from the time in seconds, for people, and a random suffix, so that two hosts never create the same
    /// id.
    /// </summary>
    public static string NewId(DateTimeOffset now)
    {
        var suffix = RandomNumberGenerator.GetHexString(4, lowercase: true);
        return string.Create(CultureInfo.InvariantCulture, $"{now.UtcDateTime:yyyyMMdd'T'HHmmss'Z'}-{suffix}");
    }

    [GeneratedRegex(@"^\d{8}T\d{6}Z-[0-9a-f]{4}\z", RegexOptions.CultureInvariant)]
    private static partial Regex Form();
}
