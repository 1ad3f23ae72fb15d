using ZabbixDR.Engine.Cluster;

namespace ZabbixDR.Pipeline.Output;

/// <summary>Converts failures of the engine to PowerShell errors.</summary>
internal static class ErrorRecords
{
    /// <summary>The error record. It has the id of the failure, and the node as its target.</summary>
    public static ErrorRecord From(DrException failure) =>
        new(failure, failure.Id, CategoryOf(failure.Kind), failure.Node);

    /// <summary>
    /// Breaks the lines of an error between words, for a command at the prompt. PowerShell does that only for one in a
    /// script. The exception keeps its message on one line.
    /// </summary>
    public static ErrorRecord Fit(ErrorRecord error, PSCmdlet cmdlet)
    {
        var call = cmdlet.MyInvocation;
        if (Terminal.IsScreen(cmdlet.Host) && string.IsNullOrEmpty(call.ScriptName)
            && !call.BoundParameters.ContainsKey("ErrorVariable"))
        {
            error.ErrorDetails = new(Terminal.Fit(cmdlet.Host, error.Exception.Message, $"{call.MyCommand.Name}: "));
        }

        return error;
    }

    /// <summary>
    /// True if nothing could be tried and nothing was changed: the input or a precondition is wrong, or no primary is
    /// known.
    /// </summary>
    public static bool EndsThePipeline(DrException failure) =>
        failure.Kind is DrErrorKind.InvalidInput or DrErrorKind.Precondition || failure.Id == FindPrimary.NoneId;

    private static ErrorCategory CategoryOf(DrErrorKind kind) => kind switch
    {
        DrErrorKind.InvalidInput => ErrorCategory.InvalidArgument,
        DrErrorKind.Precondition => ErrorCategory.InvalidOperation,
        DrErrorKind.NotFound => ErrorCategory.ObjectNotFound,
        DrErrorKind.Unreachable => ErrorCategory.ConnectionError,
        DrErrorKind.Timeout => ErrorCategory.OperationTimeout,
        DrErrorKind.Authentication => ErrorCategory.AuthenticationError,
        DrErrorKind.Permission => ErrorCategory.PermissionDenied,
        DrErrorKind.Busy => ErrorCategory.ResourceBusy,
        DrErrorKind.DiskFull => ErrorCategory.ResourceUnavailable,
        DrErrorKind.InvalidData => ErrorCategory.InvalidData,
        _ => ErrorCategory.NotSpecified,
    };
}
