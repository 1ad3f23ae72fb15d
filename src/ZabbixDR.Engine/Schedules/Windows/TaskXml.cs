using System.Xml.Linq;

namespace ZabbixDR.Engine.Schedules.Windows;

/// <summary>The definition of a task, in the Task Scheduler's schema.</summary>
internal static class TaskXml
{
    private static readonly XNamespace s_schema = "http://schemas.microsoft.com/windows/2004/02/mit/task";

    /// <summary>As the timer on Linux, the task makes up for a missed run, and ends after a day.</summary>
    /// <param name="description">What it is.</param>
    /// <param name="time">When it starts, in the time zone of this machine.</param>
    /// <param name="user">The account that runs it.</param>
    public static string Of(string description, CronTime time, string user, string program, string arguments) =>
        Element(
            "Task",
            new XAttribute("version", "1.3"),
            Element("RegistrationInfo", Element("Description", description)),
            Element("Triggers", Trigger(time)),
            Element("Principals", Element(
                "Principal", new XAttribute("id", "Author"), Element("UserId", user), Element("LogonType", "S4U"))),
            Element(
                "Settings",
                Element("MultipleInstancesPolicy", "IgnoreNew"),
                Element("DisallowStartIfOnBatteries", false),
                Element("StopIfGoingOnBatteries", false),
                Element("StartWhenAvailable", true),
                Element("ExecutionTimeLimit", "P1D")),
            Element("Actions", new XAttribute("Context", "Author"), Element(
                "Exec", Element("Command", $"\"{program}\""), Element("Arguments", arguments)))).ToString();

    /// <summary>
    /// Whether two tasks start the same command at the same times. The Task Scheduler reorders elements and adds or
    /// drops defaults, and the user may give a task a password.
    /// </summary>
    public static bool DoSame(string one, string other) => Essence(one).SequenceEqual(Essence(other));

    /// <summary>Whether a task has the password of its user, and so can open shares.</summary>
    public static bool HasPassword(string xml) =>
        XElement.Parse(xml).Descendants(s_schema + "LogonType")
            .Any(type => type.Value is "Password" or "InteractiveTokenOrPassword");

    private static IEnumerable<string> Essence(string xml) => XElement.Parse(xml).Elements()
        .Where(part => part.Name.LocalName is "Triggers" or "Actions").Descendants()
        .Select(one => $"{one.Name.LocalName}={(one.HasElements ? "" : one.Value)}")
        .Where(fact => fact is not ("Enabled=true" or "StopAtDurationEnd=false")).Order(StringComparer.Ordinal);

    // Any date in the past will do.
    private static XElement Trigger(CronTime time) => Element(
        "CalendarTrigger",
        Element(
            "StartBoundary",
            string.Create(CultureInfo.InvariantCulture, $"2024-01-01T{time.Hour ?? 0:00}:{time.Minute:00}:00")),
        time.Hour is null ? Element("Repetition", Element("Interval", "PT1H"), Element("Duration", "P1D")) : null,
        Element(
            "ScheduleByWeek",
            Element("WeeksInterval", 1),
            Element("DaysOfWeek", time.Weekdays.Select(day => Element($"{day}")))));

    private static XElement Element(string name, params object?[] content) => new(s_schema + name, content);
}
