using System.Diagnostics.CodeAnalysis;
using System.Xml.Linq;

namespace ZabbixDR.Engine.Tests.Schedules.Windows;

/// <summary>The members of the Task Scheduler's TaskService and TaskFolder objects, as documented.</summary>
[SuppressMessage("Performance", "CA1822", Justification = "The engine calls them on an instance, by name.")]
public sealed class StandInScheduler
{
    public Dictionary<string, StandInTask> Tasks { get; } = [];

    public bool IsDenied { get; set; }

    public void Connect()
    {
    }

    public StandInScheduler GetFolder(string path) => path == @"\" ? this : throw new DirectoryNotFoundException(path);

    public StandInTask GetTask(string name) => Tasks.GetValueOrDefault(name) ?? throw new FileNotFoundException(name);

    // Windows does not return the text that it was given.
    public void RegisterTask(
        string name, string xml, int flags, string? user, string? password, int logonType, string? security)
    {
        Assert.Equal((6, null, null, 2, null), (flags, user, password, logonType, security));
        var task = IsDenied ? throw new UnauthorizedAccessException("Access is denied.") : XElement.Parse(xml);
        var trigger = task.Descendants(task.Name.Namespace + "CalendarTrigger").Single();
        trigger.ReplaceNodes(trigger.Elements().Reverse(), new XElement(task.Name.Namespace + "Enabled", true));
        Tasks[name] = new StandInTask { Xml = $"<?xml version=\"1.0\" encoding=\"UTF-16\"?>\r\n{task}" };
    }

    public void DeleteTask(string name, int flags) => Assert.True(Tasks.Remove(name) && flags == 0);
}

/// <summary>The members of a RegisteredTask object that has not run yet.</summary>
public sealed class StandInTask
{
    public required string Xml { get; set; }

    public bool Enabled { get; set; } = true;

    public int State { get; set; } = 3;

    public DateTime LastRunTime { get; set; } = new(1999, 11, 30);

    public int LastTaskResult { get; set; } = 0x41303;

    public DateTime NextRunTime { get; set; } = new(2030, 1, 1);

    public void Run(object? arguments) => (LastRunTime, LastTaskResult) = (DateTime.Now, arguments is null ? 0 : 1);
}
