using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Quantization;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Comparisons;

namespace OrleansMl.Services.Quantization;

/// <summary>Scores and times an INT8 file and its original. Versions are immutable, so this happens before registration, in sessions of its own.</summary>
public sealed class QuantizationBench(
    IInferenceEngine engine,
    ILocalArtifacts artifacts,
    ComparedVersions versions,
    Lazy<IInputFeatures> features,
    TimeProvider time
)
{
    private const int BatchRows = 32;

    /// <summary>Returns the measurements, in which the original's ID stands in for that of the new version.</summary>
    /// <param name="original">The original.</param>
    /// <param name="paths">The two files.</param>
    /// <param name="scored">The inputs that <see cref="ComparedVersions.FindAsync"/> found, and their document; null to skip scoring.</param>
    /// <param name="report">Gets the number of predictions so far.</param>
    /// <param name="stop">Cancels the measurements.</param>
    internal async Task<QuantizationResult> MeasureAsync(
        ModelVersionSnapshot original,
        (string Original, string Quantized) paths,
        (IReadOnlyList<string> Inputs, EvaluateDocument Document)? scored,
        Func<long, Task> report,
        CancellationToken stop
    )
    {
        using var before = await DedicatedThread.RunAsync(
            () => engine.Load(paths.Original, original.Signature),
            stop
        );
        using var after = await DedicatedThread.RunAsync(
            () => engine.Load(paths.Quantized, original.Signature),
            stop
        );

        IReadOnlyList<InferenceTensor>? sample = null;
        var predictions = 0L;
        var comparison = scored is null
            ? null
            : Combine(
                await ScoreAsync(before, paths.Original),
                await ScoreAsync(after, paths.Quantized)
            );
        sample ??= await ReadGoldenRowsAsync(original, stop);

        var rows = (int)Math.Min(BatchRows, sample?[0].Shape[0] ?? 0);
        IReadOnlyList<IReadOnlyList<InferenceTensor>> requests = sample is null
            ? [await DedicatedThread.RunAsync(() => Probe(before, original), stop)]
            : [.. Enumerable.Range(0, rows).Select(row => Take(sample, row, 1))];
        var single = await TimeAsync(requests);
        (double Before, double After)? batch =
            rows > 1 ? await TimeAsync([Take(sample!, 0, rows)]) : null;
        return new QuantizationResult
        {
            Model = original.Id,
            Original = original.Id,
            Bytes = new FileInfo(paths.Quantized).Length,
            OriginalBytes = new FileInfo(paths.Original).Length,
            Milliseconds = single.After,
            OriginalMilliseconds = single.Before,
            RowsPerSecond = 1_000 * rows / batch?.After,
            OriginalRowsPerSecond = 1_000 * rows / batch?.Before,
            Comparison = comparison,
            Notes = sample is null ? ["Speed was measured on a small synthetic input."] : [],
        };

        Task<(double Before, double After)> TimeAsync(
            IReadOnlyList<IReadOnlyList<InferenceTensor>> calls
        ) =>
            DedicatedThread.RunAsync<(double, double)>(
                () => SpeedComparison.Measure(before, after, calls, time, stop),
                stop
            );

        Task<ModelComparison> ScoreAsync(IInferenceSession session, string path)
        {
            var earlier = predictions;
            return versions
                .WithModel(path, async tensors =>
                {
                    var inputs = await CompleteAsync(original, tensors, stop);
                    var outputs = await DedicatedThread.RunAsync(
                        () => session.Run(inputs, []),
                        stop
                    );
                    sample ??= inputs;
                    return outputs;
                })
                .CompareAsync(
                    scored.Value.Inputs,
                    scored.Value.Document,
                    done =>
                    {
                        predictions = earlier + done;
                        return report(predictions);
                    },
                    stop
                );
        }
    }

    private static ModelComparison Combine(ModelComparison original, ModelComparison quantized)
    {
        var pairs = original.Slices.Zip(quantized.Slices).ToList();
        if (pairs.Find(pair => pair.First.Rows != pair.Second.Rows) is ({ } before, { } after))
            throw new InvalidInputException(
                $"{original.Model} has valid predictions for {before.Rows:N0} rows, but its INT8 version for {after.Rows:N0}. No version was registered."
            );

        return quantized with
        {
            Against = original.Model,
            Slices = [.. pairs.Select(pair => pair.Second with { Against = pair.First.Metrics })],
        };
    }

    /// <summary>Turns joined rows into a session's inputs, as the prediction path does.</summary>
    private async Task<IReadOnlyList<InferenceTensor>> CompleteAsync(
        ModelVersionSnapshot version,
        IReadOnlyList<InferenceTensor> inputs,
        CancellationToken stop
    )
    {
        var request = new InferenceRequest { Inputs = inputs };
        if (version.Signature.Inputs.Any(input => input.Feature is not null))
            (request, _, _, _) = await features.Value.CompleteAsync(
                version.Id,
                request,
                isJoined: true,
                stop
            );
        return TensorValidation.Check(version.Id, version.Signature, request);
    }

    private async Task<IReadOnlyList<InferenceTensor>?> ReadGoldenRowsAsync(
        ModelVersionSnapshot version,
        CancellationToken stop
    )
    {
        if (version.Golden is not { } golden)
            return null;

        using var file = await artifacts.AcquireAsync(golden, stop);
        return GoldenSample.Parse(await File.ReadAllBytesAsync(file.Path, stop)).Inputs;
    }

    private static IReadOnlyList<InferenceTensor> Probe(
        IInferenceSession session,
        ModelVersionSnapshot version
    ) =>
        ModelProbe.Find(session, ModelFileMetadata.None, out var rejection)?.Inputs
        ?? throw new InvalidInputException(
            $"dataset: specify labeled rows to test the INT8 version on, because {version.Id} rejects synthetic inputs: {rejection?.Message}"
        );

    private static InferenceTensor[] Take(
        IReadOnlyList<InferenceTensor> inputs,
        int first,
        int count
    ) => [.. inputs.Select(input => TensorRows.Take(input, [.. Enumerable.Range(first, count)]))];
}
