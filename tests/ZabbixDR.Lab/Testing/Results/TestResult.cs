namespace ZabbixDR.Lab;

/// <summary>How a test ended.</summary>
internal enum TestOutcome
{
    Passed,
    PassedOnRetry,
    Failed,
    Skipped,
}

/// <summary>The result of one test, or of one case of a theory.</summary>
/// <param name="Class">Its class, without the namespace. For Pester, its file.</param>
/// <param name="Name">Its full name, with the arguments of a theory.</param>
/// <param name="Outcome">How it ended.</param>
/// <param name="Duration">How long it took.</param>
/// <param name="Detail">Why it was skipped, or the message of its failure.</param>
internal sealed record TestResult(string Class, string Name, TestOutcome Outcome, TimeSpan Duration, string Detail = "")
{
    /// <summary>Whether it comes from an earlier run, which this one resumes.</summary>
    public bool IsKept { get; init; }

    /// <summary>Whether the test never began, because the lab failed in its set-up.</summary>
    public bool LabFailedInSetUp { get; init; }

    /// <summary>Its name without the arguments of a theory: what a filter takes.</summary>
    public string Method => Name.Split('(')[0];
}
