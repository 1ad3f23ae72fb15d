namespace ZabbixDR.Engine.Runs.Migrations;

/// <summary>The request in a journal of the first build of 0.1.0. No plan can be made from it.</summary>
internal sealed record FirstFormatRequest(IReadOnlyDictionary<string, string>? Inputs) : DrPlanRequest;

/// <summary>A step of the first build of 0.1.0. It can be shown, but not run.</summary>
internal sealed record FirstFormatStep(string? Kind, IReadOnlyDictionary<string, string>? Arguments) : DrPlanStep;
