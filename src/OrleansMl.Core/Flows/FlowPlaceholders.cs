using OrleansMl.Contracts;

namespace OrleansMl.Core.Flows;

/// <summary>Finds the built-in placeholders that a flow uses although its runs cannot supply them.</summary>
public static class FlowPlaceholders
{
    private static readonly string[] Scalars =
    [
        "run",
        "cause",
        "due",
        "dataset",
        "failure",
        FlowPlan.Date,
    ];

    /// <summary>Returns one warning for each such placeholder in each step.</summary>
    public static IEnumerable<string> FindUnresolvable(FlowPlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        return from step in plan.Steps
            from reference in step.References
            let problem = Check(plan, step, reference)
            where problem is not null
            select $"steps.{step.Name}: ${{{reference}}} {problem}";
    }

    private static string? Check(FlowPlan plan, PlannedStep step, string reference)
    {
        var flow = plan.Document;
        var path = reference.Split('.');
        if (flow.Steps.ContainsKey(path[0]))
            return null;
        if (path.Length > 1 && Scalars.Contains(path[0]))
            return $"has no value, because ${{{path[0]}}} is a string without fields.";

        var isInCondition = step.Condition?.Names.Contains(reference) == true;
        var isInList = step.Document.ForEach?.Names.Contains(reference) == true;
        return path[0] switch
        {
            "dataset" => CheckDataset(flow),
            "event" when flow.Triggers.All(trigger => trigger.Topic is null) =>
                "has no value, because the flow has no topic trigger.",
            "event"
                when flow.Schedule is not null
                    || flow.Triggers.Any(trigger => trigger.Topic is null) =>
                "has no value in runs that the flow's schedule or its other triggers start.",
            "item" when step.Document.ForEach is null || isInCondition || isInList =>
                "has a value only under 'with' in a step that has 'for_each'.",
            "failure" when isInCondition =>
                "has a value only under 'with'. To run a step after a failure, use 'when: failed'.",
            FlowPlan.Parameters when path.Length > 1 => CheckParameter(plan, path),
            _ => null,
        };
    }

    private static string? CheckDataset(FlowDocument flow)
    {
        var datasets = flow.Triggers.Count(trigger => trigger.Dataset is not null);
        if (datasets == 0)
            return "has no value, because the flow has no dataset trigger. Add one, or write the dataset's name instead.";

        return datasets > 1 && (flow.Schedule is not null || flow.Triggers.Count > datasets)
            ? "has no value in runs that the flow's schedule or its other triggers start, because the flow has several dataset triggers."
            : null;
    }

    // A run can replace a parameter's value, and with it the nested fields, but it cannot add a parameter.
    private static string? CheckParameter(FlowPlan plan, string[] path)
    {
        try
        {
            StepValues.Of(plan).Find($"{path[0]}.{path[1]}");
            return null;
        }
        catch (InvalidInputException)
        {
            return $"has no value, because the flow has no parameter '{path[1]}'.";
        }
    }
}
