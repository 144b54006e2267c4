using System.Text.RegularExpressions;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Documents.Expressions;

namespace OrleansMl.Core.Flows;

/// <summary>A flow with its step dependencies resolved. Immutable.</summary>
public sealed partial class FlowPlan
{
    /// <summary>The maximum number of steps per run, counting each list item.</summary>
    public const int MaxSteps = 2_500;

    /// <summary>The name under which steps reference parameters. It is not reserved: a step of this name wins.</summary>
    internal const string Parameters = "parameters";

    /// <summary>The name of the day on which a run was due. Like <see cref="Parameters"/>, it yields to a step of this name.</summary>
    internal const string Date = "date";

    /// <summary>Reserved names, which no step may have.</summary>
    private static readonly string[] ReservedNames =
    [
        "cause",
        "due",
        "dataset",
        "event",
        "run",
        "item",
        "failure",
    ];

    private FlowPlan(FlowDocument document, IReadOnlyList<PlannedStep> steps)
    {
        Document = document;
        Steps = steps;
    }

    /// <summary>The source document.</summary>
    public FlowDocument Document { get; }

    /// <summary>The steps in document order.</summary>
    public IReadOnlyList<PlannedStep> Steps { get; }

    /// <summary>Returns a step and its transitive dependents.</summary>
    /// <exception cref="Contracts.InvalidInputException">There is no such step.</exception>
    public IReadOnlySet<string> From(string step)
    {
        if (!Document.Steps.ContainsKey(step))
            throw new Contracts.InvalidInputException(
                $"from: unknown step '{step}'{NearestName.Hint(step, [.. Document.Steps.Keys])}"
            );
        HashSet<string> from = [step];
        for (var count = 0; count != from.Count; )
        {
            count = from.Count;
            from.UnionWith(
                Steps.Where(other => other.Needs.Any(from.Contains)).Select(other => other.Name)
            );
        }
        return from;
    }

    internal static FlowPlan? Of(FlowDocument document, DocumentParseContext reading)
    {
        for (var i = 0; i < document.Triggers.Count; i++)
        {
            if (document.Triggers[i].Count != 1)
                reading.ReportKey(
                    $"triggers[{i}]",
                    "expected exactly one of the keys 'dataset', 'flow', 'alert', 'topic' or 'outcomes'; use a separate trigger for each."
                );
            else if (document.Triggers[i] is { Kinds: not null, Alert: null })
                reading.ReportKey($"triggers[{i}]", "'kinds' applies only to the key 'alert'.");
        }
        if (document.Parameters is { IsMapping: false })
            reading.ReportKey(Parameters, "expected a mapping of names to values.");
        List<PlannedStep> steps = [];
        foreach (var (name, step) in document.Steps)
        {
            if (!Name().IsMatch(name) || ReservedNames.Contains(name))
                reading.ReportKey(
                    $"steps.{name}",
                    $"'{name}' is not a valid step name: expected at most 30 lower-case letters, digits and _, beginning with a letter. These names are reserved: {string.Join(", ", ReservedNames)}."
                );
            steps.Add(Plan(name, step, document.Steps, reading));
        }
        if (reading.Failed)
            return null;
        var plan = new FlowPlan(document, steps);
        if (plan.FindCycle() is not { } circle)
            return plan;
        reading.ReportKey(
            $"steps.{circle[0]}",
            $"steps have a circular dependency: {string.Join(" → ", circle)}."
        );
        return null;
    }

    private static PlannedStep Plan(
        string name,
        StepDocument step,
        IReadOnlyDictionary<string, StepDocument> steps,
        DocumentParseContext reading
    )
    {
        var path = $"steps.{name}";
        StepCondition? condition = null;
        try
        {
            condition = step.If is null ? null : StepCondition.Parse(step.If);
        }
        catch (ExpressionException error)
        {
            reading.ReportKey(path, "if", error.Error.ToString());
        }
        if (step.With is { IsMapping: false })
            reading.ReportKey(path, "with", "expected a mapping of the step's arguments.");
        List<string> needs = [];
        Need("after", step.After);
        Need("with", step.With?.Names ?? []);
        Need("for_each", step.ForEach?.Names ?? []);
        Need("if", condition?.Names ?? []);
        return new PlannedStep(name, step, [.. needs.Distinct()], condition);

        void Need(string key, IReadOnlyList<string> names)
        {
            foreach (var first in names.Select(value => value.Split('.')[0]))
            {
                if (steps.ContainsKey(first))
                    needs.Add(first);
                else if (
                    key == "after"
                    || !(first is Parameters or Date || ReservedNames.Contains(first))
                )
                    reading.ReportKey(
                        path,
                        key,
                        $"unknown step '{first}'{NearestName.Hint(first, [.. steps.Keys, .. key == "after" ? [] : ReservedNames.Prepend(Parameters).Append(Date)])}"
                    );
            }
        }
    }

    private List<string>? FindCycle()
    {
        var needs = Steps.ToDictionary(step => step.Name, step => step.Needs);
        HashSet<string> ended = [];
        while (
            needs.Keys.FirstOrDefault(name =>
                !ended.Contains(name) && needs[name].All(ended.Contains)
            )
                is { } next
        )
            ended.Add(next);
        if (ended.Count == needs.Count)
            return null;
        // Every remaining step depends on another remaining step, so following the dependencies finds a cycle.
        List<string> way = [needs.Keys.First(name => !ended.Contains(name))];
        while (true)
        {
            var next = needs[way[^1]].First(name => !ended.Contains(name));
            if (way.IndexOf(next) is >= 0 and var from)
                return [.. way[from..], next];
            way.Add(next);
        }
    }

    [GeneratedRegex("^[a-z][a-z0-9_]{0,29}$")]
    private static partial Regex Name();
}
