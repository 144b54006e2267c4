using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Batching;

namespace OrleansMl.Engines.Onnx.Serving;

/// <summary>Serves a request of any number of rows with a graph that runs one row, or a limited number of rows, at a time.</summary>
internal static class RowByRowRun
{
    private const int MaxRuns = 100_000;

    /// <summary>Runs the graph once per slice of rows and stacks the outputs.</summary>
    /// <exception cref="InvalidInputException">There are too many rows, or the rows' outputs are too large or differ in shape.</exception>
    public static InferenceTensor[] Run(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<TensorSignature> outputs,
        Func<InferenceTensor[], InferenceTensor[]> run,
        int rowsPerRun,
        long maxOutputBytes,
        TensorMemory? memory
    )
    {
        var rows = inputs[0].Shape[0];
        var most = (long)MaxRuns * rowsPerRun;
        var unit = rowsPerRun == 1 ? "one row" : $"{rowsPerRun:N0} rows";
        if (rows > most || inputs.Any(input => input.Shape.Count == 0 || input.Shape[0] != rows))
            throw new InvalidInputException(
                $"this model runs {unit} at a time, so a request can have at most {most:N0} rows. All inputs must have the same number of rows. The first input, '{inputs[0].Name}', has {rows:N0} rows."
            );
        if (rows == 0)
            return [.. outputs.Select(Empty)];

        List<InferenceTensor[]> results = [];
        var bytes = new long[outputs.Count];
        int[] sizes =
        [
            .. Enumerable
                .Range(0, (int)((rows - 1) / rowsPerRun) + 1)
                .Select(i => (int)Math.Min(rowsPerRun, rows - (long)i * rowsPerRun)),
        ];
        foreach (var (slice, size) in TensorBatches.Split(inputs, sizes).Zip(sizes))
        {
            results.Add(run(slice));
            foreach (var (i, output) in results[^1].Index())
            {
                if (!output.Shape.SequenceEqual([size, .. results[0][i].Shape.Skip(1)]))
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

    /// <summary>Returns an output without rows.</summary>
    public static InferenceTensor Empty(TensorSignature output) =>
        new()
        {
            Name = output.Name,
            Datatype = output.Datatype,
            Shape = [.. output.Shape.Select(size => Math.Max(size, 0))],
            Data = ReadOnlyMemory<byte>.Empty,
        };
}
