using System.Text.Json;
using OrleansMl.Contracts.Flows;

namespace OrleansMl.Core.Flows;

/// <summary>
/// What a run keeps of its steps: all that other steps name, and of the rest what fits the step's share, so that a run of thousands of steps
/// is as small to write down as a run may be. The whole stays where it was made.
/// </summary>
internal sealed class StepResultTruncation
{
    /// <summary>Characters that all single steps share; the items of all lists share as many.</summary>
    private const int Room = 100_000;

    private const int LargestShare = 8_000;
    private const int ShortestReason = 80;
    private readonly ILookup<string, string?> _named;
    private readonly int _steps;
    private readonly int _lists;

    public StepResultTruncation(FlowPlan plan)
    {
        _named = plan
            .Steps.SelectMany(step =>
                (step.Document.With?.Names ?? [])
                    .Concat(step.Document.ForEach?.Names ?? [])
                    .Concat(step.Condition?.Names ?? [])
            )
            .Distinct()
            .Select(name => name.Split('.'))
            .ToLookup(parts => parts[0], parts => parts.ElementAtOrDefault(1));
        _steps = plan.Steps.Count;
        _lists = plan.Steps.Count(step => step.Document.ForEach is not null);
    }

    /// <summary>A step as it is kept.</summary>
    /// <param name="step">The step, or an item of it.</param>
    /// <param name="name">Its name in the document.</param>
    /// <param name="items">How many items its list has; null: it is no item.</param>
    public FlowStep Fit(FlowStep step, string name, int? items)
    {
        var share = Math.Min(LargestShare, Room / (items * _lists ?? _steps));
        var letters = Math.Max(share, ShortestReason);
        return step with
        {
            Reason = step.Reason?.Length > letters ? $"{step.Reason[..letters]}…" : step.Reason,
            Result =
                step.Result is { ValueKind: JsonValueKind.Object } result
                && !_named[name].Contains(null)
                    ? Fit(result, [.. _named[name].OfType<string>()], share)
                    : step.Result,
        };
    }

    private static JsonElement Fit(JsonElement result, List<string> named, int room)
    {
        HashSet<string> kept = [];
        foreach (
            var (name, size) in result
                .EnumerateObject()
                .Select(Measure)
                .OrderBy(value => value.Size)
        )
        {
            if (named.Exists(asked => StepValues.AreAlike(name, asked)) || (room -= size) >= 0)
                kept.Add(name);
        }
        return JsonSerializer.SerializeToElement(
            result
                .EnumerateObject()
                .Where(property => kept.Contains(property.Name))
                .ToDictionary(property => property.Name, property => property.Value)
        );
    }

    private static (string Name, int Size) Measure(JsonProperty property) =>
        (property.Name, property.Name.Length + property.Value.GetRawText().Length);
}
