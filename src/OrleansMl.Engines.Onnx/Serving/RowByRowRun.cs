using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Batching;

namespace OrleansMl.Engines.Onnx.Serving;

/// <summary>Serves a request of any number of rows with a graph whose batch size is fixed at 1.</summary>
internal static class RowByRowRun
{
    private const int MaxRows = 100_000;

    /// <summary>Runs the graph once per row and stacks the outputs.</summary>
    /// <exception cref="InvalidInputException">There are too many rows, or the rows' outputs are too large or differ in shape.</exception>
    public static InferenceTensor[] Run(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<TensorSignature> outputs,
        Func<InferenceTensor[], InferenceTensor[]> runRow,
        long maxOutputBytes,
        TensorMemory? memory
    )
    {
        var rows = inputs[0].Shape[0];
        if (rows > MaxRows || inputs.Any(input => input.Shape.Count == 0 || input.Shape[0] != rows))
            throw new InvalidInputException(
                $"this model runs one row at a time, so a request can have at most {MaxRows:N0} rows. All inputs must have the same number of rows. The first input, '{inputs[0].Name}', has {rows:N0} rows."
            );
        if (rows == 0)
            return [.. outputs.Select(Empty)];

        List<InferenceTensor[]> results = [];
        var bytes = new long[outputs.Count];
        foreach (var row in TensorBatches.Split(inputs, [.. Enumerable.Repeat(1, (int)rows)]))
        {
            results.Add(runRow(row));
            foreach (var (i, output) in results[^1].Index())
            {
                if (output.Shape is not [1, ..] || !output.Shape.SequenceEqual(results[0][i].Shape))
                    throw new InvalidInputException(
                        $"the shape of the output '{output.Name}' differs between rows; send one row per request."
                    );
                bytes[i] += output.Data.Length;
                if (bytes[i] > maxOutputBytes)
                    throw new InvalidInputException(
                        $"the output '{output.Name}' exceeds the limit of {maxOutputBytes:N0} bytes; send fewer rows."
                    );
            }
        }
        return TensorBatches.Gather(results, rows, memory ?? new TensorMemory());
    }

    private static InferenceTensor Empty(TensorSignature output) =>
        new()
        {
            Name = output.Name,
            Datatype = output.Datatype,
            Shape = [.. output.Shape.Select(size => Math.Max(size, 0))],
            Data = ReadOnlyMemory<byte>.Empty,
        };
}
