using OrleansMl.Contracts.Models;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Documents.Expressions;
using OrleansMl.Core.Serving.Pipelines.Conditions;
using OrleansMl.Core.Serving.Pipelines.Operations;

namespace OrleansMl.Core.Serving.Pipelines;

/// <summary>Plans steps one at a time. An invalid step is reported and produces no values.</summary>
internal sealed class StepPlanner(
    PlanBuilder builder,
    ModelSignatureReader models,
    DocumentParseContext reading,
    IReadOnlyCollection<string> steps
)
{
    private readonly Dictionary<string, (int Decision, RowSet Before)> _decisions = [];
    private readonly HashSet<string> _wrong = [];

    /// <summary>Plans a step whose dependencies are already planned.</summary>
    public void Plan(PipelineStep step)
    {
        var planned = step.Type switch
        {
            StepType.Model => PlanModel(step),
            StepType.Cascade => PlanCascade(step),
            StepType.Merge => PlanMerge(step),
            _ => PlanOperation(step),
        };
        if (!planned)
            _wrong.Add(step.Name);
    }

    /// <summary>Resolves a value reference. Returns null on error, and reports it unless an earlier error caused it.</summary>
    public PlannedValue? Find(string text, string path, string key)
    {
        if (ValueReference.Parse(text) is not { } reference)
            return reading.Reject<PlannedValue>(
                path,
                key,
                $"'{text}' is not a value reference: expected step.output or inputs.name."
            );
        if (builder.Find(reference) is { } value)
            return value;
        if (_wrong.Contains(reference.Step))
            return null;
        if (!reference.IsInput && !steps.Contains(reference.Step))
            return reading.Reject<PlannedValue>(
                path,
                key,
                $"unknown step '{reference.Step}'{NearestName.Hint(reference.Step, [.. steps])}"
            );
        string[] outputs = [.. builder.OutputsOf(reference.Step)];
        return reading.Reject<PlannedValue>(
            path,
            key,
            reference.IsInput
                ? $"the datatype and shape of the pipeline input '{reference.Tensor}' are unknown; declare it under inputs{NearestName.Hint(reference.Tensor, outputs)}"
                : $"step '{reference.Step}' has no output '{reference.Tensor}'{NearestName.Hint(reference.Tensor, outputs)}"
        );
    }

    private bool PlanModel(PipelineStep step)
    {
        if (models.Read(step) is not { } signature || Bind(step, signature) is not { } inputs)
            return false;
        if (Rows(step, inputs) is not { } rows)
            return false;
        AddModel(step.Name, step.Name, step, signature, inputs, rows);
        return true;
    }

    private void AddModel(
        string step,
        string values,
        ModelCall call,
        ModelSignature signature,
        IReadOnlyList<PlannedValue> inputs,
        RowSet rows
    ) =>
        builder.Add(
            values,
            Node(step, rows, inputs) with
            {
                Model = call.Model,
                ModelInputs = signature.Inputs,
                ModelOutputs = [.. signature.Outputs.Select(output => output.Name)],
            },
            signature.Outputs.Select(output => (output.Name, PipelineValueType.Of(output)))
        );

    private bool PlanCascade(PipelineStep step)
    {
        var name = step.Name;
        var stages = step.Stages;
        List<RowSet> sets = [];
        RowSet? rows = null;
        for (var i = 0; i < stages.Count; i++)
        {
            var stage = stages[i];
            var last = i == stages.Count - 1;
            if ((stage.Accept is null) != last)
                return reading.Reject<bool>(
                    stage.Path,
                    "accept",
                    last
                        ? "the last stage handles all remaining rows of the cascade; remove its condition."
                        : "expected a condition: without one, this stage would accept every row, and no row would reach the next stage."
                );
            if (models.Read(stage) is not { } signature || Bind(stage, signature) is not { } inputs)
                return false;
            rows ??= Rows(step, inputs);
            if (
                rows is null
                || Intersect(stage.Path, "inputs", [rows, .. inputs.Select(v => v.Rows)])
                    is not { } met
            )
                return false;
            if (!met.Covers(rows))
                return reading.Reject<bool>(
                    stage.Path,
                    "inputs",
                    "an input of this cascade stage exists only for some rows, because it comes from a conditional step. Every row that reaches the stage must have all inputs."
                );
            sets.Add(rows);
            var values = $"{name}#{i + 1}";
            AddModel(name, values, stage, signature, inputs, rows);
            if (last)
                break;
            if (
                Decide(stage.Accept!, stage.Path, "accept", name, rows, [], values)
                is not { } decision
            )
                return false;
            rows = builder.RowSets.Of(rows.Decisions.Append((decision * 2) + 1));
        }
        return PlanStages(step, name, sets);
    }

    private bool PlanStages(PipelineStep step, string name, List<RowSet> sets)
    {
        foreach (var output in step.Outputs)
        {
            List<PlannedValue> alternatives = [];
            for (var i = sets.Count; i >= 1; i--)
            {
                if (builder.Find(new ValueReference($"{name}#{i}", output)) is { } value)
                    alternatives.Add(value);
                else
                    return reading.Reject<bool>(
                        step.Path,
                        "outputs",
                        $"the model of stage {i} has no output '{output}'{NearestName.Hint(output, [.. builder.OutputsOf($"{name}#{i}")])}"
                    );
            }
            if (!Same(step, "outputs", alternatives))
                return false;
            builder.Add(
                name,
                Node(name, sets[0], alternatives) with
                {
                    Merges = true,
                },
                [(output, alternatives[0].Type)]
            );
        }
        builder.Add(
            name,
            Node(name, sets[0], []) with
            {
                Stages = sets,
            },
            [("stage", new PipelineValueType("INT64", []))]
        );
        return true;
    }

    private bool PlanMerge(PipelineStep step)
    {
        if ((step.When ?? step.Otherwise) is not null)
            return reading.Reject<bool>(
                step.Path,
                step.When is null ? "otherwise" : "when",
                "a merge step cannot have a condition; remove it."
            );
        if (
            FindAll(step.FirstOf, step.Path, "first_of") is not { } alternatives
            || !Same(step, "first_of", alternatives)
        )
            return false;
        if (builder.RowSets.Join([.. alternatives.Select(value => value.Rows)]) is not { } rows)
            return reading.Reject<bool>(
                step.Path,
                "first_of",
                "every value to merge depends on a condition, so some rows might get no value. End 'first_of' with a value that is computed for every row. Alternatively, merge both branches of the condition: the 'when' step and its 'otherwise' step."
            );
        var name = step.Name;
        builder.Add(
            name,
            Node(name, rows, alternatives) with
            {
                Merges = true,
            },
            [(RowOperation.Output, alternatives[0].Type)]
        );
        return true;
    }

    private bool PlanOperation(PipelineStep step)
    {
        var key = step.Input is null ? "of" : "input";
        List<PlannedValue>? inputs = step.Type switch
        {
            StepType.Constant => [],
            _ when step.Input is { } input => Find(input, step.Path, key) is { } one ? [one] : null,
            _ => FindAll(step.Of, step.Path, key),
        };
        if (inputs is null || Rows(step, inputs) is not { } rows)
            return false;
        if (key == "of" && inputs.Count > 0 && !Same(step, key, inputs))
            return false;
        var (operation, problem) = StepOperations.Of(step, [.. inputs.Select(input => input.Type)]);
        if (operation is null)
            return reading.Reject<bool>(step.Path, key, problem);
        var name = step.Name;
        builder.Add(
            name,
            Node(name, rows, inputs) with
            {
                Operation = operation,
            },
            operation.Outputs
        );
        return true;
    }

    /// <summary>Returns the rows that a step processes: those common to its inputs, filtered by its condition.</summary>
    private RowSet? Rows(PipelineStep step, IReadOnlyList<PlannedValue> inputs)
    {
        List<RowSet> sets = [builder.RowSets.All, .. inputs.Select(input => input.Rows)];
        if (step.Otherwise is { } other)
        {
            if (_wrong.Contains(other))
                return null;
            if (!_decisions.TryGetValue(other, out var decided))
                return reading.Reject<RowSet>(
                    step.Path,
                    "otherwise",
                    $"expected a step that has a condition ('when'), got '{other}'."
                );
            sets.Add(
                builder.RowSets.Of(decided.Before.Decisions.Append((decided.Decision * 2) + 1))
            );
        }
        if (Intersect(step.Path, "name", sets) is not { } rows)
            return null;
        if (step.When is null)
            return rows;
        var name = step.Name;
        if (Decide(step.When, step.Path, "when", name, rows, sets, "") is not { } decision)
            return null;
        var before = builder.Nodes[^1].Rows;
        _decisions[name] = (decision, before);
        return builder.RowSets.Of(before.Decisions.Append(decision * 2));
    }

    private int? Decide(
        string text,
        string path,
        string key,
        string name,
        RowSet rows,
        IReadOnlyList<RowSet> sets,
        string bareNamesOf
    )
    {
        List<PlannedValue> operands = [];
        try
        {
            var root = new ConditionBuilder(Resolve).Build(text);
            var met = Intersect(
                path,
                key,
                [rows, .. sets, .. operands.Select(value => value.Rows)]
            );
            if (met is null)
                return null;
            return builder.AddDecision(
                Node(name, met, operands) with
                {
                    Condition = new Condition(root),
                }
            );
        }
        catch (ExpressionException error)
        {
            return reading.Reject<int?>(path, key, error.Message);
        }

        ConditionOperand Resolve(string value, int position)
        {
            var found = builder.Find(new ValueReference(bareNamesOf, value))
                ?? (ValueReference.Parse(value) is { } reference ? builder.Find(reference) : null);
            if (found is null)
            {
                string[] known =
                [
                    .. bareNamesOf.Length > 0
                        ? builder.OutputsOf(bareNamesOf)
                        : builder.OutputsOf(ValueReference.Caller).Select(o => $"inputs.{o}"),
                ];
                throw new ExpressionException(
                    position,
                    $"unknown value '{value}'{NearestName.Hint(value, known)}"
                );
            }
            operands.Add(found);
            return new ConditionOperand(found.Slot, found.Type);
        }
    }

    private List<PlannedValue>? Bind(ModelCall step, ModelSignature signature)
    {
        var names = signature.Inputs.Select(input => input.Name).ToList();
        foreach (var name in step.Inputs?.Keys ?? [])
        {
            if (names.Contains(name))
                continue;
            return reading.Reject<List<PlannedValue>>(
                $"{step.Path}.inputs",
                name,
                $"the model has no input '{name}'{NearestName.Hint(name, names)}"
            );
        }
        List<PlannedValue> values = [];
        foreach (var input in signature.Inputs)
        {
            if (step.Find(input.Name) is not { } text)
                return reading.Reject<List<PlannedValue>>(
                    step.Path,
                    "inputs",
                    $"the model's input '{input.Name}' is missing."
                );
            if (Find(text, $"{step.Path}.inputs", input.Name) is not { } value)
                return null;
            var expected = PipelineValueType.Of(input);
            if (!value.Type.Fits(expected))
                return reading.Reject<List<PlannedValue>>(
                    $"{step.Path}.inputs",
                    input.Name,
                    $"expected {expected}, but '{value.Name}' is {value.Type}."
                );
            values.Add(value);
        }
        return values;
    }

    private List<PlannedValue>? FindAll(IReadOnlyList<string> references, string path, string key)
    {
        List<PlannedValue> values = [];
        foreach (var text in references)
        {
            if (Find(text, path, key) is not { } value)
                return null;
            values.Add(value);
        }
        return values;
    }

    private bool Same(PipelineStep step, string key, List<PlannedValue> values)
    {
        var first = values[0];
        foreach (var other in values)
        {
            if (
                other.Type.Datatype == first.Type.Datatype
                && other.Type.Inner.SequenceEqual(first.Type.Inner)
            )
                continue;
            return reading.Reject<bool>(
                step.Path,
                key,
                $"expected values with the same datatype and shape; '{first.Name}' is {first.Type}, '{other.Name}' is {other.Type}."
            );
        }
        return true;
    }

    private RowSet? Intersect(string path, string key, IEnumerable<RowSet> sets) =>
        builder.RowSets.Intersect(sets)
        ?? reading.Reject<RowSet>(
            path,
            key,
            "no row can reach this step: its inputs come from opposite branches of a condition, and each row takes only one branch."
        );

    private static PlannedNode Node(string step, RowSet rows, IReadOnlyList<PlannedValue> inputs) =>
        new()
        {
            Step = step,
            Rows = rows,
            Inputs = inputs,
            After = [],
        };
}
