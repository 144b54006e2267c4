using System.Text.Json;
using OrleansMl.Contracts.Flows;

namespace OrleansMl.Core.Flows;

/// <summary>
/// Truncates stored step results so that even a run with thousands of steps stays within its size limit. Keeps everything that other steps
/// reference, plus whatever else fits the step's budget. The step's task keeps the full result.
/// </summary>
internal sealed class StepResultTruncation
{
    /// <summary>The character budget shared by all single steps. List items share a second budget of the same size.</summary>
    private const int CharacterBudget = 100_000;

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

    /// <summary>Truncates a step's result for storage.</summary>
    /// <param name="step">The step, or an item of it.</param>
    /// <param name="name">The step's name in the document.</param>
    /// <param name="items">The length of the step's list, or null if it is not a list item.</param>
    public FlowStep Fit(FlowStep step, string name, int? items)
    {
        var share = Math.Min(LargestShare, CharacterBudget / (items * _lists ?? _steps));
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
            var isNamed = named.Exists(asked => StepValues.AreAlike(name, asked));
            if (!isNamed)
                room -= size;
            if (isNamed || room >= 0)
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
