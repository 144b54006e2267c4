using System.Text.Json;
using OrleansMl.Cli.Work;
using OrleansMl.Contracts.Flows;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Flows;

[assembly: ResultText<FlowStepText, FlowRun>(FlowRunDocument.Kind, ShowsCheckpoint = true)]

namespace OrleansMl.Cli.Work;

/// <summary>Formats the steps of a flow run.</summary>
internal sealed class FlowStepText : IResultText<FlowRun>
{
    public static void Show(CliSession session, FlowRun result)
    {
        foreach (var step in result.Steps)
            session.Line(Describe(step));
    }

    public static string Describe(FlowStep step) =>
        $"{step.Name}: {Phase(step.Phase)}"
        + (
            step is { StartedAt: { } from, EndedAt: { } to }
                ? $" in {DurationText.Describe((to - from).TotalSeconds)}"
                : ""
        )
        + (step.IsCached ? " (cached result)" : "")
        + (Outcome(step) is { } outcome ? $": {outcome}" : "")
        + (step.Reason is null ? "" : $": {step.Reason}");

    /// <summary>Describes the result of a step that trained or promoted a model; null for other steps.</summary>
    private static string? Outcome(FlowStep step)
    {
        if (
            ResultOf(step, "isPromoted") is { } isPromoted
            && ResultOf(step, "alias") is { } alias
            && ResultOf(step, "model") is { } model
        )
            return ResultOf(step, "hadAlias") == "true"
                ? $"'{alias}' stays at {model}"
                : $"{model} was {(isPromoted == "true" ? "" : "not ")}promoted to '{alias}'";
        if (ResultOf(step, "promoted") is { } promoted && ResultOf(step, "version") is { } version)
            return promoted == "true" ? $"trained and promoted {version}" : $"trained {version}";
        return null;
    }

    // A run may keep only some properties of a step's result.
    private static string? ResultOf(FlowStep step, string property) =>
        step.Result is { ValueKind: JsonValueKind.Object } result
        && result.TryGetProperty(property, out var value)
            ? value.ValueKind switch
            {
                JsonValueKind.String => value.GetString(),
                JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
                _ => null,
            }
            : null;

    private static string Phase(FlowStepPhase phase) =>
        phase is FlowStepPhase.Refused ? "rejected" : phase.ToString().ToLowerInvariant();
}
