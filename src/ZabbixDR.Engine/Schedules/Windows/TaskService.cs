using System.Runtime.InteropServices;

namespace ZabbixDR.Engine.Schedules.Windows;

/// <summary>
/// The Task Scheduler of this machine, through its scripting objects. schtasks.exe prints its states and times in the
/// user's language.
/// </summary>
/// <param name="create">Creates the object Schedule.Service.</param>
internal sealed class TaskService(Func<dynamic> create)
{
    // TASK_CREATE_OR_UPDATE, TASK_LOGON_S4U and TASK_STATE_RUNNING of taskschd.h.
    private const int CreateOrUpdate = 6;
    private const int WithoutPassword = 2;
    private const int Running = 4;
    private static readonly AsyncLocal<TaskService?> s_other = new();

    /// <summary>
    /// Null if this machine does not run Windows. Another one holds for the async method that sets it, as with
    /// <see cref="Clock.Provider"/>.
    /// </summary>
    public static TaskService? Here
    {
        get => s_other.Value ?? (OperatingSystem.IsWindows() ? new TaskService(CreateOnWindows) : null);
        set => s_other.Value = value;
    }

    /// <summary>Reads a task; null if there is none of that name.</summary>
    /// <exception cref="DrException"><c>TaskSchedulerFailed</c>.</exception>
    public RegisteredTask? Find(string name) => Call<RegisteredTask?>($"Reading the task {name}", folder =>
    {
        try
        {
            var task = folder.GetTask(name);
            return new RegisteredTask(
                (string)task.Xml,
                (bool)task.Enabled,
                (int)task.State == Running,
                TimeOf((DateTime)task.LastRunTime),
                (int)task.LastTaskResult,
                TimeOf((DateTime)task.NextRunTime));
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    });

    /// <summary>Creates or replaces a task. It runs also while its user is not logged on.</summary>
    /// <exception cref="DrException"><c>TaskSchedulerFailed</c>.</exception>
    public void Register(string name, string xml) => Call($"Registering the task {name}", folder =>
    {
        folder.RegisterTask(name, xml, CreateOrUpdate, null, null, WithoutPassword, null);
        return true;
    });

    /// <summary>Starts a task now.</summary>
    /// <exception cref="DrException"><c>TaskSchedulerFailed</c>.</exception>
    public void Start(string name) => Call($"Starting the task {name}", folder =>
    {
        folder.GetTask(name).Run(null);
        return true;
    });

    /// <summary>Removes a task.</summary>
    /// <exception cref="DrException"><c>TaskSchedulerFailed</c>.</exception>
    public void Delete(string name) => Call($"Removing the task {name}", folder =>
    {
        folder.DeleteTask(name, 0);
        return true;
    });

    private static object CreateOnWindows() => OperatingSystem.IsWindows()
        ? Activator.CreateInstance(Type.GetTypeFromProgID("Schedule.Service", throwOnError: true)!)!
        : throw new PlatformNotSupportedException();

    // Local time. "Never" is a date of 1899 or 1999.
    private static DateTimeOffset? TimeOf(DateTime time) =>
        time.Year < 2000 ? null : new DateTimeOffset(DateTime.SpecifyKind(time, DateTimeKind.Local)).ToUniversalTime();

    private T Call<T>(string tried, Func<dynamic, T> use)
    {
        try
        {
            var service = create();
            service.Connect();
            return use((object)service.GetFolder(@"\"));
        }
        catch (Exception error)
            when (error is COMException or UnauthorizedAccessException or IOException or ArgumentException)
        {
            throw TaskSchedulerFailed(tried, error);
        }
    }

    /// <error>The Task Scheduler of a Windows management host refused a request.</error>
    private static DrException TaskSchedulerFailed(string tried, Exception cause) => DrException.Of(
        cause is UnauthorizedAccessException ? DrErrorKind.Permission : DrErrorKind.Remote,
        Environment.MachineName,
        tried,
        cause.Message,
        "Use the account that installed the jobs, in a PowerShell that runs as administrator. "
        + "The account needs the right 'Log on as a batch job'.",
        cause);
}
