using OrleansMl.Core.Documents;
using OrleansMl.Core.Documents.Expressions;
using OrleansMl.Core.Serving.Pipelines.Conditions;

namespace OrleansMl.Core.Serving.Pipelines;

/// <summary>Sorts steps topologically.</summary>
internal sealed class StepOrder(
    IReadOnlyDictionary<string, PipelineStep> steps,
    DocumentParseContext reading
)
{
    private readonly List<PipelineStep> _ordered = [];
    private readonly HashSet<string> _done = [];
    private readonly List<string> _open = [];

    /// <summary>Returns the steps in dependency order, or null if there is a cycle.</summary>
    public IReadOnlyList<PipelineStep>? Sort() =>
        steps.Keys.All(Visit) && !reading.Failed ? _ordered : null;

    private bool Visit(string name)
    {
        if (_done.Contains(name))
            return true;
        var cycle = _open.IndexOf(name);
        if (cycle >= 0)
            return reading.Reject<bool>(
                steps[name].Path,
                "name",
                $"steps have a circular dependency: {string.Join(" → ", _open.Skip(cycle).Append(name))}."
            );
        _open.Add(name);
        foreach (var needed in Needs(steps[name]).Distinct())
        {
            if (steps.ContainsKey(needed) && !Visit(needed))
                return false;
        }
        _open.RemoveAt(_open.Count - 1);
        _done.Add(name);
        _ordered.Add(steps[name]);
        return true;
    }

    /// <summary>Returns the names that a step's references begin with: other steps, and <c>inputs</c>.</summary>
    public IEnumerable<string> Needs(PipelineStep step)
    {
        IEnumerable<string> references =
        [
            .. step.Calls.SelectMany(call => call.Inputs?.Values ?? []),
            .. Condition(step.Path, "when", step.When),
            // A bare name is an output of the stage itself.
            .. step.Stages.SelectMany(stage => Condition(stage.Path, "accept", stage.Accept)),
            .. step.Input is { } input ? new[] { input } : [],
            .. step.Of,
            .. step.FirstOf,
        ];
        return references
            .Select(ValueReference.Parse)
            .OfType<ValueReference>()
            .Select(reference => reference.Step)
            .Concat(step.Otherwise is { } other ? [other] : []);
    }

    private IReadOnlyList<string> Condition(string path, string key, string? text)
    {
        if (text is null)
            return [];
        try
        {
            return Conditions.Condition.Names(text);
        }
        catch (ExpressionException error)
        {
            reading.ReportKey(path, key, error.Message);
            return [];
        }
    }
}
