using OrleansMl.Core.Serving.Pipelines.Operations;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Serving.Pipelines;

/// <summary>Creates the operation for a step that has no model, or explains why its inputs are incompatible.</summary>
internal static class StepOperations
{
    public static (RowOperation? Operation, string Problem) Of(
        PipelineStep step,
        IReadOnlyList<PipelineValueType> inputs
    )
    {
        var type = step.Type;
        if (type == StepType.Constant)
            return Constant(step);
        var input = inputs[0];
        var numeric = input.Datatype is not ("BOOL" or "BYTES" or "BF16");
        return type switch
        {
            StepType.Softmax when !input.IsFloat || input.Inner.Count == 0 => TypeMismatch(
                "a vector of FP32 or FP64 numbers per row",
                input
            ),
            StepType.Softmax => Success(NumberOperations.Softmax(input)),
            StepType.Argmax => Argmax(step, input, numeric),
            StepType.Threshold when numeric => Success(NumberOperations.Threshold(input, step.At)),
            StepType.Scale when numeric => Success(
                NumberOperations.Scale(input, step.Multiply, step.Add)
            ),
            StepType.Threshold or StepType.Scale => TypeMismatch("numbers", input),
            StepType.Select => Select(step, input),
            StepType.Average when !input.IsFloat => TypeMismatch("FP32 or FP64 numbers", input),
            StepType.Vote when input.IsFloat || input.Elements != 1 => TypeMismatch(
                "one label, integer or boolean per row (for scores, use average or apply argmax first)",
                input
            ),
            _ => Ensemble(step, type, input, inputs.Count),
        };
    }

    private static (RowOperation?, string) Ensemble(
        PipelineStep step,
        StepType type,
        PipelineValueType input,
        int members
    )
    {
        IReadOnlyList<double> weights = step.Weights ?? [.. Enumerable.Repeat(1.0, members)];
        if (weights.Count != members)
            return (
                null,
                $"expected one weight per member, got {weights.Count} weights for {members} members."
            );
        return Success(
            type == StepType.Average
                ? EnsembleOperations.Average(input, weights)
                : EnsembleOperations.Vote(input, weights)
        );
    }

    private static (RowOperation?, string) Argmax(
        PipelineStep step,
        PipelineValueType input,
        bool numeric
    )
    {
        if (!numeric || input.Inner.Count != 1 || input.Inner[0] == 0)
            return TypeMismatch("numbers with shape [-1, columns]", input);
        var labels = step.Labels ?? [];
        return labels.Count > 0 && input.Inner[0] >= 0 && input.Inner[0] != labels.Count
            ? (null, $"expected one label per column, got {labels.Count} labels for {input}.")
            : Success(NumberOperations.Argmax(labels));
    }

    private static (RowOperation?, string) Select(PipelineStep step, PipelineValueType input)
    {
        if (input.Datatype == TensorDatatypes.Bytes || input.Inner.Count != 1)
            return TypeMismatch("numbers or booleans with shape [-1, columns]", input);
        var columns = step.Columns;
        return input.Inner[0] >= 0 && columns.Any(column => column >= input.Inner[0])
            ? (
                null,
                $"column {columns.Max()} is out of range for {input}; column indices start at 0."
            )
            : Success(NumberOperations.Select(input, columns));
    }

    private static (RowOperation?, string) Constant(PipelineStep step)
    {
        var datatype = step.Datatype;
        var values = step.Values;
        var largest = datatype switch
        {
            "INT32" => int.MaxValue,
            // A double cannot distinguish adjacent integers above 2^53.
            "INT64" => 1L << 53,
            "FP32" => float.MaxValue,
            _ => double.MaxValue,
        };
        var whole = datatype is "INT32" or "INT64";
        foreach (var value in values)
        {
            if (Math.Abs(value) > largest || (whole && value != Math.Floor(value)))
                return (null, $"'{value}' is not a valid {datatype}.");
        }
        return Success(NumberOperations.Constant(datatype, values));
    }

    private static (RowOperation?, string) Success(RowOperation operation) => (operation, "");

    private static (RowOperation?, string) TypeMismatch(string expected, PipelineValueType got) =>
        (null, $"expected {expected}, got {got}.");
}
