using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Serving.Batching;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Serving.Importing;

/// <summary>Corrects an imported model's signature by running the model.</summary>
public static class MeasuredSignature
{
    /// <summary>The name of a first dimension that an import has opened.</summary>
    public const string RowsDimension = "batch";

    private const int TestRows = 3;
    private const int MaxTestedColumns = 2_000;
    private const double SumTolerance = 1e-3;

    /// <summary>
    /// Replaces the declared output shapes by those that the model returns. Converters of tabular models declare shapes that the graph does
    /// not keep, such as [1] for the labels of any number of rows, or one column for a regression with several targets.
    /// </summary>
    /// <exception cref="InvalidInputException">A regression returns several rows for each input row.</exception>
    public static ModelSignature WithTrueShapes(
        ModelSignature signature,
        IInferenceSession session,
        ModelProbe oneRow
    )
    {
        ArgumentNullException.ThrowIfNull(signature);
        ArgumentNullException.ThrowIfNull(oneRow);
        if (oneRow.Inputs.Count == 0 || oneRow.Inputs.Any(input => input.Shape is not [1, ..]))
            return signature;
        if (
            signature.Task == "regression"
            && oneRow.Outputs is [{ Shape: [> 1 and var targets, 1] } flat]
        )
            throw new InvalidInputException(
                $"the model's output '{flat.Name}' has {targets} rows for a single input row. The ONNX converter assumed that the model has only one target. Convert the model again and specify the number of targets: to_onnx(model, X[:1], final_types=[(\"variable\", FloatTensorType([None, {targets}]))])"
            );

        var rows = HasBatchOfOne(signature) ? 1 : TestRows;
        var call = TensorBatches.Gather(
            [.. Enumerable.Repeat(oneRow.Inputs, rows)],
            rows,
            new TensorMemory()
        );
        if (ModelProbe.TryRun(session, call) is not { } several)
            return signature;

        // The other dimensions of the outputs may follow open dimensions of the inputs.
        var isFixedWidth = signature.Inputs.All(input =>
            input.Shape.Skip(1).All(size => size >= 0)
        );
        return signature with { Outputs = [.. signature.Outputs.Select(Measure)] };

        TensorSignature Measure(TensorSignature output, int i)
        {
            var one = oneRow.Outputs[i].Shape;
            var many = several.Outputs[i].Shape;
            if (one is not [1, ..] || !many.SequenceEqual([rows, .. one.Skip(1)]))
                return output;

            var keepsWidth =
                !output.AnyRank && (!isFixedWidth || output.Datatype == TensorDatatypes.Bytes);
            return output with
            {
                Shape = [rows == 1 ? 1 : -1, .. keepsWidth ? output.Shape.Skip(1) : one.Skip(1)],
                Dimensions = [.. one.Select((_, d) => ProbeShapes.NameOf(output, d))],
                AnyRank = false,
            };
        }
    }

    /// <summary>Lets a model that was exported with a fixed batch size of 1 take any number of rows.</summary>
    public static ModelSignature WithAnyRows(ModelSignature signature)
    {
        ArgumentNullException.ThrowIfNull(signature);
        if (
            !HasBatchOfOne(signature)
            || signature.Outputs.Any(output => output.Shape is not [1, ..])
        )
            return signature;

        return WithDynamicBatch(signature) with
        {
            RowByRow = true,
        };
    }

    /// <summary>Opens the first dimension of every input and output.</summary>
    public static ModelSignature WithDynamicBatch(ModelSignature signature)
    {
        ArgumentNullException.ThrowIfNull(signature);
        return signature with
        {
            Inputs = [.. signature.Inputs.Select(Open)],
            Outputs =
            [
                .. signature.Outputs.Select(output => output.AnyRank ? output : Open(output)),
            ],
            RowByRow = false,
        };

        static TensorSignature Open(TensorSignature tensor) =>
            tensor with
            {
                Shape = [-1, .. tensor.Shape.Skip(1)],
                Dimensions = [RowsDimension, .. tensor.Dimensions?.Skip(1) ?? []],
            };
    }

    /// <summary>Finds a classifier's probabilities by their values: converters also call a support vector machine's margins "probabilities".</summary>
    /// <param name="signature">The signature, with its classes and label output.</param>
    /// <param name="runs">Test runs; without any, the output's shape decides.</param>
    public static ModelSignature WithProbabilities(
        ModelSignature signature,
        IReadOnlyList<ModelProbe> runs
    )
    {
        ArgumentNullException.ThrowIfNull(signature);
        if (signature.LabelOutput is null)
            return signature;

        var classes = signature.ClassLabels.Count;
        var found = signature.Outputs.Where(
            (output, i) =>
                output is { Datatype: "FP16" or "FP32" or "FP64", Shape: [_, var width] }
                && width == classes
                && runs.All(run =>
                    TensorValues.Numbers(run.Outputs[i]).Chunk(classes).All(MayBeProbabilities)
                )
        );
        return signature with { ProbabilitiesOutput = found.FirstOrDefault()?.Name };
    }

    /// <summary>Finds the columns in which a missing value makes the prediction NaN, because the model imputes only the others.</summary>
    public static ModelSignature WithRequiredColumns(
        ModelSignature signature,
        IInferenceSession session,
        ModelProbe oneRow
    )
    {
        ArgumentNullException.ThrowIfNull(signature);
        ArgumentNullException.ThrowIfNull(oneRow);
        return HasNaN(oneRow)
            ? signature
            : signature with
            {
                Inputs = [.. signature.Inputs.Select(Measure)],
            };

        TensorSignature Measure(TensorSignature input, int index)
        {
            if (
                input
                is not {
                    AllowsMissing: true,
                    Optional: false,
                    Shape: [_, > 1 and <= MaxTestedColumns and var width]
                }
            )
                return input;

            List<int> required =
            [
                .. Enumerable.Range(0, (int)width).Where(column => IsRequired(index, column)),
            ];
            return required.Count == 0 ? input : input with { RequiredColumns = required };
        }

        bool IsRequired(int input, int column)
        {
            var inputs = oneRow.Inputs.ToArray();
            var datatype = inputs[input].Datatype;
            var data = inputs[input].Data.ToArray();
            var size = TensorDatatypes.SizeOf(datatype)!.Value;
            TensorValues.Write(datatype, data.AsSpan(column * size, size), double.NaN, 0);
            inputs[input] = inputs[input] with { Data = data };
            return ModelProbe.TryRun(session, inputs) is { } run && HasNaN(run);
        }
    }

    private static bool HasNaN(ModelProbe run) =>
        run.Outputs.Any(output =>
            output.Datatype is "FP32" or "FP64"
            && Array.Exists(TensorValues.Numbers(output), double.IsNaN)
        );

    private static bool HasBatchOfOne(ModelSignature signature) =>
        signature.Inputs.Count > 0
        && signature.Inputs.All(input => input is { Optional: false, Shape: [1, ..] });

    // Synthetic values far from the training data can make a model divide zero by zero.
    private static bool MayBeProbabilities(double[] row) =>
        Array.Exists(row, double.IsNaN)
        || (
            Array.TrueForAll(row, score => score is >= -SumTolerance and <= 1 + SumTolerance)
            && Math.Abs(row.Sum() - 1) <= SumTolerance
        );
}
