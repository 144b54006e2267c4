using System.Globalization;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Explanations;
using OrleansMl.Core.Explanations.Perturbation;
using OrleansMl.Core.Explanations.Scores;
using OrleansMl.Core.Models.Outputs;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks;

namespace OrleansMl.Services.Serving.Explanations;

/// <summary>Computes SHAP values for a caller's rows and background, with the methods of model reports. Thread-safe.</summary>
public sealed class ShapExplainer(
    IVersionPredictor predictor,
    IModelSource source,
    ILocalArtifacts artifacts,
    IEnumerable<IScoreLayerReader> readers,
    IOptions<ExplanationOptions> options
) : IDisposable
{
    /// <summary>The most rows of a background.</summary>
    public const int MaxBackground = 1_000;

    private const int MaxOrders = 10_000;
    private const long StepsPerEvaluation = 1_000;
    private const string CostOption =
        $"{ExplanationOptions.Section}:{nameof(ExplanationOptions.MaxShapEvaluations)}";

    private readonly SemaphoreSlim _turn = new(1);
    private int _requests;

    /// <summary>Explains the rows. Nothing that monitors the model's traffic sees its predictions.</summary>
    /// <param name="rows">The inputs of the rows to explain, followed by those of the background.</param>
    /// <param name="count">The number of rows to explain.</param>
    /// <param name="request">The options.</param>
    /// <exception cref="InvalidInputException">An option is invalid, or the request would cost too much.</exception>
    /// <exception cref="OverloadedException">Too many such requests are waiting.</exception>
    public async Task<ShapResponse> ExplainAsync(
        ModelVersionId version,
        ModelSignature signature,
        IReadOnlyList<InferenceTensor> rows,
        int count,
        ShapOptions request,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(signature);
        if (signature.Inputs.Any(input => input.Preprocessed))
            throw new InvalidInputException(
                $"{version} takes image files or runs a text encoder, which is too slow for SHAP values against background rows. To explain regions and words, predict with 'parameters.explain' (oml predict --explain occlusion)."
            );

        if (TaskRegistry.Of(signature).FindObstacle(TaskCapability.Explanations) is { } obstacle)
            throw new InvalidInputException($"{version} is {obstacle}.");

        var table = new FeatureTable(signature, rows);
        var output = ModelExplainer.Output(version, signature, request.Output, "output");
        if (table.Rows - count > MaxBackground)
            throw new InvalidInputException(
                $"background: expected at most {MaxBackground:N0} rows, got {table.Rows - count:N0}. A random sample of 100 rows is usually enough."
            );
        if (request.Samples is < 1 or > MaxOrders)
            throw new InvalidInputException(
                $"samples: expected 1 to {MaxOrders:N0} samples per row, got {request.Samples}."
            );

        try
        {
            if (Interlocked.Increment(ref _requests) > options.Value.MaxShapRequests)
                throw new OverloadedException(
                    $"This silo is already handling {options.Value.MaxShapRequests} requests for SHAP values ({ExplanationOptions.Section}:{nameof(ExplanationOptions.MaxShapRequests)}). Retry later."
                );
            return await ComputeAsync(
                new Job(version, signature, table, count, output, request, cancellationToken)
            );
        }
        finally
        {
            Interlocked.Decrement(ref _requests);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _turn.Dispose();

    private async Task<ShapResponse> ComputeAsync(Job job)
    {
        var record = await source.FindVersionAsync(job.Version, job.Stop);
        using var file = record is { Pipeline: null }
            ? await artifacts.AcquireAsync(record.Onnx, job.Stop)
            : null;

        await _turn.WaitAsync(job.Stop);
        try
        {
            return await DedicatedThread.RunAsync(() => Compute(job, record, file?.Path), job.Stop);
        }
        finally
        {
            _turn.Release();
        }
    }

    private ShapResponse Compute(Job job, ModelVersionSnapshot? record, string? path)
    {
        int[] all = [.. Enumerable.Range(0, job.Table.Rows)];
        var batchRows = job.Signature.Inputs.All(input => input.Shape is [-1, ..])
            ? options.Value.BatchRows
            : 1;
        double[][] served =
        [
            .. all.Chunk(batchRows).SelectMany(rows => Predict(job, job.Table.Take(rows))),
        ];
        var classes = ClassesOf(job, record, served[0].Length);
        var problem = new ShapProblem(
            job.Table,
            all[..job.Count],
            all[job.Count..],
            served,
            HoldsProbabilities(job),
            ElementOf(job.Request.Class, classes)
        );

        var values = Exact(job, path, problem) ?? Sample(job, problem, batchRows);
        return new ShapResponse
        {
            Model = job.Version,
            Output = job.Output,
            Method = values.Method,
            Scale = values.Scale,
            Features = [.. job.Table.Features.Select(feature => feature.Name)],
            Rows =
            [
                .. values.Values.Select(
                    (row, i) =>
                        new ShapRow
                        {
                            Class = classes.ElementAtOrDefault(values.Elements[i]),
                            Base = values.Bases[i],
                            Values = row,
                        }
                ),
            ],
        };
    }

    private ShapValues? Exact(Job job, string? path, ShapProblem problem)
    {
        if (path is null || readers.FirstOrDefault() is not { } reader)
            return null;

        using var onnx = File.OpenRead(path);
        var values = ExactShap.Compute(
            reader.Read(onnx, job.Signature, job.Output),
            problem,
            options.Value.MaxShapEvaluations * StepsPerEvaluation,
            job.Stop
        );
        return values?.Values.Count < job.Count
            ? throw new InvalidInputException(
                $"instances: the request has {job.Count:N0} rows. With this model and background data, only about {values.Values.Count:N0} rows per request can be explained. Send fewer rows at a time, or use fewer background rows."
            )
            : values;
    }

    private ShapValues Sample(Job job, ShapProblem problem, int batchRows)
    {
        var perRow = SampledShap.CostPerRow(
            job.Table.Features.Count,
            problem.Background.Length,
            job.Request.Samples
        );
        var limit = options.Value.MaxShapEvaluations;
        if (perRow * job.Count > limit)
            throw new InvalidInputException(
                $"instances: estimating this model's SHAP values takes {perRow:N0} predictions per row. {CostOption} limits a request to {limit:N0} predictions, which is enough for {limit / perRow:N0} rows. This request has {job.Count:N0} rows. Send fewer rows at a time, or use fewer background rows or samples."
            );
        return new SampledShap(problem, inputs => Predict(job, inputs), batchRows).Compute(
            job.Request.Samples,
            job.Request.Seed
        );
    }

    private double[][] Predict(Job job, IReadOnlyList<InferenceTensor> inputs)
    {
        job.Stop.ThrowIfCancellationRequested();
        var request = new InferenceRequest { Inputs = inputs, Outputs = [job.Output] };
        var response = predictor
            .PredictAsync(job.Version, request, job.Stop)
            .AsTask()
            .GetAwaiter()
            .GetResult();
        try
        {
            var rows = TensorMatrix.Read(response.Outputs[0], (int)inputs[0].Shape[0]);
            return rows.All(row => row.All(double.IsFinite))
                ? rows
                : throw new InvalidInputException(
                    $"{job.Version} returned NaN or infinity in '{job.Output}', so Shapley values cannot be computed. Check the input rows and the background rows for missing values."
                );
        }
        finally
        {
            response.Release();
        }
    }

    private static bool HoldsProbabilities(Job job) =>
        job.Output == job.Signature.ProbabilitiesOutput
        || ModelOutputs.SuggestsProbabilities(job.Output);

    /// <summary>Names the elements of the output. The signature has the labels of the first output with classes only.</summary>
    private static List<string> ClassesOf(Job job, ModelVersionSnapshot? record, int width)
    {
        if (width == 1)
            return
                ModelOutputs.Find(job.Signature, job.Output) is { Kind: OutputKind.Binary } binary
                && binary.Probabilities?.Name == job.Output
                ? ["true"]
                : [];

        if (record is not null)
        {
            var trained = TrainedOutputs.ClassesOf(record, job.Output);
            if (trained.Count == width)
                return [.. trained];
        }

        var first = job.Signature.Outputs.FirstOrDefault(output => output.Shape is [_, > 1]);
        return job.Signature.ClassLabels.Count == width && (first?.Name ?? job.Output) == job.Output
            ? [.. job.Signature.ClassLabels]
            : [.. Enumerable.Range(0, width).Select(i => i.ToString(CultureInfo.InvariantCulture))];
    }

    private static int? ElementOf(string? name, List<string> classes)
    {
        if (name is null)
            return classes.Count == 2 ? 1 : null;
        if (classes.Count == 0)
            throw new InvalidInputException(
                $"class: the model predicts a number, not classes, so the class '{name}' cannot be explained. Remove the 'class' option."
            );
        return classes.IndexOf(name) is >= 0 and var index
            ? index
            : throw new InvalidInputException(
                $"class: expected one of {string.Join(", ", classes.Take(20))}, got '{name}'."
            );
    }

    private sealed record Job(
        ModelVersionId Version,
        ModelSignature Signature,
        FeatureTable Table,
        int Count,
        string Output,
        ShapOptions Request,
        CancellationToken Stop
    );
}
