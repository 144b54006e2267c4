using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Explanations.Perturbation;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Services.Serving.Explanations;

/// <summary>Runs a version on batches of perturbed rows and reads one element of one output. If no element is specified, the first mask determines it.</summary>
internal sealed class ExplanationRuns(
    IVersionPredictor predictor,
    ModelVersionId version,
    string output,
    RowPerturbation rows,
    int? target,
    int batch,
    CancellationToken cancellationToken
)
{
    public int? Target { get; private set; } = target;

    public async ValueTask<double[]> ValuesAsync(IReadOnlyList<bool[]> masks)
    {
        var values = new double[masks.Count];
        for (var begin = 0; begin < masks.Count; begin += batch)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var count = Math.Min(batch, masks.Count - begin);
            bool[][] some = [.. masks.Skip(begin).Take(count)];
            var inputs = rows.HasImages
                ? await DedicatedThread.RunAsync(() => rows.Apply(some), cancellationToken)
                : rows.Apply(some);
            var response = await predictor.PredictAsync(
                version,
                new InferenceRequest { Inputs = inputs, Outputs = [output] },
                cancellationToken
            );
            try
            {
                Read(response.Outputs[0], values.AsSpan(begin, count));
            }
            finally
            {
                response.Release();
            }
        }
        return values;
    }

    private void Read(InferenceTensor tensor, Span<double> values)
    {
        var data = tensor.Data.Span;
        var width = TensorElement.Elements(tensor) / values.Length;
        if (width < 1 || tensor.Shape.Count == 0 || tensor.Shape[0] != values.Length)
            throw new InvalidInputException(
                $"model {version}: output '{output}' cannot be explained. Expected one non-empty output row per input row ({values.Length} in total), got the shape [{string.Join(", ", tensor.Shape)}]."
            );
        var element = Target ??= Largest(tensor.Datatype, data, width);
        if (element < 0 || element >= width)
            throw new InvalidInputException(
                $"model {version}: explain.target: expected 0 to {width - 1}, got {element}. 'target' is the index of the column to explain in the output '{output}'."
            );
        for (var i = 0; i < values.Length; i++)
            values[i] = TensorElement.Number(tensor.Datatype, data, (i * width) + element);
    }

    private static int Largest(string datatype, ReadOnlySpan<byte> data, int width)
    {
        var best = 0;
        for (var i = 1; i < width; i++)
        {
            if (
                TensorElement.Number(datatype, data, i) > TensorElement.Number(datatype, data, best)
            )
                best = i;
        }
        return best;
    }
}
