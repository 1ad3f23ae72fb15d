namespace ZabbixDR.Engine.Runs.Figures;

/// <summary>
/// A step after which Patroni stops or resumes answering health checks, while its PostgreSQL runs on. A plan stops the
/// primary's answers last, and resumes them first.
/// </summary>
internal interface IAffectsHealthCheck
{
    bool AnswersAfterwards { get; }
}
