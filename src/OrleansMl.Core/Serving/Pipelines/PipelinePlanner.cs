using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;

namespace OrleansMl.Core.Serving.Pipelines;

/// <summary>Validates a pipeline against the models it references and builds its plan. Reports all errors in one pass, except those caused by another error.</summary>
public static class PipelinePlanner
{
    /// <summary>Builds the plan, or returns false with all errors.</summary>
    /// <param name="signatures">The model signatures; null for a model that does not exist.</param>
    /// <param name="errors">The errors in document order.</param>
    public static bool TryPlan(
        PipelineDocument document,
        IReadOnlyDictionary<ModelStepReference, ModelSignature?> signatures,
        [NotNullWhen(true)] out PipelinePlan? plan,
        out IReadOnlyList<DocumentError> errors
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        ArgumentNullException.ThrowIfNull(signatures);
        var reading = new DocumentParseContext(PipelineLimits.Document, document.Reading.Places);
        plan = Plan(document, signatures, reading);
        errors = reading.Errors();
        if (reading.Failed)
            plan = null;
        return plan is not null;
    }

    private static PipelinePlan? Plan(
        PipelineDocument document,
        IReadOnlyDictionary<ModelStepReference, ModelSignature?> signatures,
        DocumentParseContext reading
    )
    {
        var values = document.Content;
        if (Steps(values, reading) is not { } steps)
            return null;
        if (new StepOrder(steps, reading).Sort() is not { } ordered)
            return null;
        var models = new ModelSignatureReader(signatures, reading);
        var builder = new PlanBuilder();
        var inputs = new CallerInputs(values, ordered, models).Add(builder);
        var planner = new StepPlanner(builder, models, reading, steps.Keys);
        foreach (var step in ordered)
            planner.Plan(step);
        if (reading.Failed)
            return null;
        var outputs = Outputs(values, planner, reading);
        CheckSize(ordered, builder, reading);
        if (reading.Failed)
            return null;
        var needed = builder.Needed(outputs.Select(output => output.Value));
        CheckNeeded(steps, builder, needed, reading);
        return new PipelinePlan(
            document,
            Signature(values, inputs, outputs, models, reading),
            Prune(builder, outputs),
            [.. outputs.Select(output => output.Value)],
            builder.Slots,
            builder.Decisions,
            builder.RowSets.Count
        );
    }

    private static Dictionary<string, PipelineStep>? Steps(
        PipelineContent document,
        DocumentParseContext reading
    )
    {
        var steps = new Dictionary<string, PipelineStep>();
        foreach (var step in document.Steps)
        {
            var name = step.Name;
            if (name == ValueReference.Caller)
                reading.ReportKey(
                    step.Path,
                    "name",
                    "'inputs' is reserved for the pipeline's inputs; choose another name."
                );
            else if (!steps.TryAdd(name, step))
                reading.ReportKey(
                    step.Path,
                    "name",
                    $"two steps are named '{name}'; step names must be unique."
                );
        }
        return reading.Failed ? null : steps;
    }

    private static List<(string Name, PlannedValue Value)> Outputs(
        PipelineContent document,
        StepPlanner planner,
        DocumentParseContext reading
    )
    {
        List<(string, PlannedValue)> outputs = [];
        foreach (var (name, reference) in document.Outputs)
        {
            if (planner.Find(reference, "outputs", name) is not { } value)
                continue;
            if (value.Rows.IsAll)
                outputs.Add((name, value));
            else
                reading.ReportKey(
                    "outputs",
                    name,
                    $"'{value.Name}' comes from a conditional step, so rows that skip the step have no value; add a merge step that supplies a value for those rows."
                );
        }
        return outputs;
    }

    private static void CheckSize(
        IReadOnlyList<PipelineStep> steps,
        PlanBuilder builder,
        DocumentParseContext reading
    )
    {
        var count = steps.Sum(step => Math.Max(1, step.Stages.Count));
        if (count > PipelineLimits.MaxSteps)
            reading.ReportKey(
                "",
                "steps",
                $"expected at most {PipelineLimits.MaxSteps} steps, counting each cascade stage, got {count}."
            );
        if (builder.Depth > PipelineLimits.MaxDepth)
            reading.ReportKey(
                "",
                "steps",
                $"the pipeline is too deep: expected a chain of at most {PipelineLimits.MaxDepth} dependent steps, got {builder.Depth}. Each condition counts as a step."
            );
    }

    private static void CheckNeeded(
        Dictionary<string, PipelineStep> steps,
        PlanBuilder builder,
        bool[] needed,
        DocumentParseContext reading
    )
    {
        var used = builder
            .Nodes.Where((node, i) => needed[i] && node.Decision < 0)
            .Select(node => node.Step)
            .ToHashSet();
        foreach (var (name, step) in steps.Where(step => !used.Contains(step.Key)))
            reading.ReportKey(
                step.Path,
                "name",
                $"no output depends on the step '{name}'; use its result or remove the step."
            );
    }

    /// <summary>Removes unused model outputs so that they are not requested.</summary>
    private static IReadOnlyList<PlannedNode> Prune(
        PlanBuilder builder,
        List<(string Name, PlannedValue Value)> outputs
    )
    {
        var used = builder
            .Nodes.SelectMany(node => node.Inputs)
            .Concat(outputs.Select(output => output.Value))
            .Select(value => value.Slot)
            .ToHashSet();
        return
        [
            .. builder.Nodes.Select(node =>
                node.Model is null
                    ? node
                    : node with
                    {
                        ModelOutputs =
                        [
                            .. node.ModelOutputs.Where(
                                (_, i) => used.Contains(node.OutputSlots[i])
                            ),
                        ],
                        OutputSlots = [.. node.OutputSlots.Where(used.Contains)],
                    }
            ),
        ];
    }

    private static ModelSignature Signature(
        PipelineContent document,
        IReadOnlyList<TensorSignature> inputs,
        List<(string Name, PlannedValue Value)> outputs,
        ModelSignatureReader models,
        DocumentParseContext reading
    )
    {
        if (inputs.Count == 0)
            reading.ReportKey(
                "",
                "steps",
                "no step uses a pipeline input; refer to an input in at least one step, using the form 'inputs.name'."
            );
        return new ModelSignature
        {
            Inputs = inputs,
            Outputs = [.. outputs.Select(output => output.Value.Type.ToSignature(output.Name))],
            Task = document.Task ?? models.CommonTask,
            ClassLabels = document.ClassLabels ?? models.CommonLabels,
        };
    }
}
