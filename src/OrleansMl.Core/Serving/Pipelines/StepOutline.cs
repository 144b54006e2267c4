using System.Globalization;
using OrleansMl.Core.Models;

namespace OrleansMl.Core.Serving.Pipelines;

/// <summary>A pipeline's step, described for people.</summary>
/// <param name="Name">The step's name.</param>
/// <param name="Type">The step's type, as the document spells it.</param>
/// <param name="Needs">The steps whose results it uses.</param>
/// <param name="Models">The models that it runs, in order.</param>
/// <param name="Rules">Its conditions and settings, one phrase each.</param>
public sealed record StepOutline(
    string Name,
    string Type,
    IReadOnlyList<string> Needs,
    IReadOnlyList<ModelStepReference> Models,
    IReadOnlyList<string> Rules
)
{
    /// <summary>Describes the steps of a saved pipeline, each after the steps that it needs.</summary>
    public static IReadOnlyList<StepOutline> Of(PipelineDocument document)
    {
        ArgumentNullException.ThrowIfNull(document);
        var steps = document.Content.Steps.ToDictionary(step => step.Name);
        var order = new StepOrder(steps, document.Reading);
        return
        [
            .. (order.Sort() ?? document.Content.Steps).Select(step => new StepOutline(
                step.Name,
                step.Type.ToString().ToLowerInvariant(),
                [.. order.Needs(step).Where(steps.ContainsKey).Distinct()],
                [.. step.Calls.Select(call => call.Model)],
                [.. Conditions(step).Concat(Settings(step))]
            )),
        ];
    }

    private static IEnumerable<string> Conditions(PipelineStep step)
    {
        if (step.When is { } condition)
            yield return $"only rows where {condition}";
        if (step.Otherwise is { } other)
            yield return $"only rows that {other} skipped";
    }

    private static IEnumerable<string> Settings(PipelineStep step) =>
        step.Type switch
        {
            StepType.Model => step.Inputs?.Select(input => $"{input.Key} = {input.Value}") ?? [],
            StepType.Cascade => step.Stages.Select(stage =>
                stage.Accept is { } accept
                    ? $"use {stage.Model} if {accept}"
                    : $"otherwise use {stage.Model}"
            ),
            StepType.Average or StepType.Vote when step.Weights is { } weights =>
            [
                $"of {List(step.Of)}",
                $"with the weights {List(weights)}",
            ],
            StepType.Average or StepType.Vote => [$"of {List(step.Of)}"],
            StepType.Merge => [$"the first of {List(step.FirstOf)}"],
            StepType.Threshold => [Invariant($"{step.Input} >= {step.At}")],
            StepType.Scale => [Invariant($"{step.Input} × {step.Multiply} + {step.Add}")],
            StepType.Select => [$"columns {List(step.Columns)} of {step.Input}"],
            StepType.Constant => [List(step.Values)],
            _ => [$"of {step.Input}"],
        };

    private static string List<T>(IEnumerable<T> values) =>
        string.Join(", ", values.Select(value => Invariant($"{value}")));

    private static string Invariant(FormattableString text) =>
        text.ToString(CultureInfo.InvariantCulture);
}
