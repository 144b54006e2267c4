using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Models;
using OrleansMl.Core.Scoring;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Scoring;

/// <summary>Turns a scoring request into a job spec: resolves names to versions and validates the data against the model.</summary>
public sealed class ScoringPlanner(
    IModelSource models,
    ModelSignatures signatures,
    BulkCompute compute
)
{
    public const int DefaultChunkRows = 8_192;

    private const long ChunkBytes = 64L << 20;
    private const int AimedChunks = 2_000;

    /// <summary>Builds the job's spec.</summary>
    /// <param name="known">The existing job with the same ID, if any.</param>
    /// <param name="by">The caller's identity.</param>
    /// <exception cref="NotFoundException">No such model or dataset.</exception>
    /// <exception cref="InvalidInputException">The dataset is empty or incompatible with the model.</exception>
    public async Task<InferenceJobSpec> PlanAsync(
        IGrainFactory grains,
        BatchScoringRequest request,
        InferenceJobSnapshot? known,
        string by,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(grains);
        ArgumentNullException.ThrowIfNull(request);
        // A resubmission keeps the originally resolved version.
        var number = request.DatasetVersion
            ?? (
                known?.Spec.Dataset is { } dataset && dataset.Name == request.Dataset
                    ? dataset.Version
                    : null
            );
        var manifest = await grains
            .GetGrain<IDatasetGrain>(request.Dataset)
            .GetVersionAsync(number, cancellationToken)
            ?? throw new NotFoundException(
                $"Dataset {request.Dataset}@{(request.DatasetVersion is { } version ? version : "latest")} was not found. Import it first."
            );
        var model = await ResolveAsync(request.Model, request.Reference, known, cancellationToken);
        using var inputs = await signatures.OfRowsAsync(
            model,
            RowSource.Of(manifest) with
            {
                AllowsOrder = true,
            },
            cancellationToken
        );
        var keep = ScoringDestinations.KeepWithKey(request.Keep, request.WriteTo, manifest.Schema);
        var plan = ScoringPlan.Of(inputs, keep, request.Prefix, request.PredictionIds);
        if (request.WriteTo is { } destination)
            _ = ScoringDestinations.SelectColumns(destination, plan.Schema);

        var rows = request.Split is null
            ? manifest.Rows
            : manifest.Statistics.FirstOrDefault(s => s.Split == request.Split)?.Rows ?? 0;
        if (rows == 0)
            throw new InvalidInputException(
                $"Dataset {manifest.Id} has no rows{(request.Split is null ? "" : $" in the split '{request.Split}'")}."
            );

        var increment = request.NewRows
            ? known?.Spec.Increment
                ?? await FindIncrementAsync(grains, request, manifest, plan, cancellationToken)
            : null;
        if (increment is not null)
            rows = ScoringIncrements.CountRows(manifest, increment.After);
        if (request.PredictionIds && known is null)
            await RequireJoinableAsync(model, rows, cancellationToken);

        var width = plan
            .Read.Concat(plan.Schema)
            .Sum(column => 16 + (4L * column.Shape.Aggregate(1L, (a, b) => a * b)));
        var isLight = rows >= LightJobs.MinRows && LightJobs.IsTabular(inputs.Signature);
        var fitting = (int)
            Math.Clamp(
                ChunkBytes / width,
                64,
                isLight ? LightJobs.ChunkRowsOf(rows) : DefaultChunkRows
            );
        return new InferenceJobSpec
        {
            Model = model,
            Dataset = manifest.Id,
            FeatureSources = inputs.FeatureSources,
            Split = request.Split,
            Keep = keep,
            WriteTo = request.WriteTo,
            Accelerator = await compute.ChooseAsync(
                request.Accelerator,
                [model],
                cancellationToken
            ),
            Prefix = request.Prefix,
            PredictionIds = request.PredictionIds,
            Output = request.Output,
            Increment = increment,
            ChunkRows = request.ChunkRows
                // A resubmission keeps its job's chunks, because another size would be a conflict.
                ?? (isLight ? known?.Spec.ChunkRows : null)
                ?? (int)
                    Math.Clamp(
                        (increment is null ? manifest.Rows : rows) / AimedChunks,
                        fitting,
                        1_000_000
                    ),
            KeepFor = request.KeepFor,
            Rows = rows,
            SubmittedBy = by,
        };
    }

    /// <summary>
    /// Resolves a model reference. A resubmission keeps its original version even if an alias has moved. Queries the registry directly, because
    /// a job needs one version for all rows, whereas routing stays on the old version while a new one loads and sends some traffic to canaries.
    /// </summary>
    /// <exception cref="InvalidInputException">The model name is invalid.</exception>
    /// <exception cref="NotFoundException">No such model, version or alias.</exception>
    public async Task<ModelVersionId> ResolveAsync(
        string model,
        string reference,
        InferenceJobSnapshot? known,
        CancellationToken cancellationToken
    )
    {
        if (
            known?.Spec.Model is { } version
            && version.Name == model
            && !int.TryParse(reference, CultureInfo.InvariantCulture, out _)
        )
            return version;
        if (!ResourceName.IsValid(model))
            throw new InvalidInputException($"'{model}' is not a valid model name.");
        return VersionReferences.Resolve(
            await models.FindAsync(model, cancellationToken)
                ?? throw new NotFoundException($"Model '{model}' was not found."),
            reference
        );
    }

    private static async Task<ScoringIncrement> FindIncrementAsync(
        IGrainFactory grains,
        BatchScoringRequest request,
        DatasetManifest rows,
        ScoringPlan plan,
        CancellationToken cancellationToken
    )
    {
        ScoringIncrements.Check(request);
        var scores = await grains
            .GetGrain<IDatasetGrain>(request.Output!)
            .GetVersionAsync(version: null, cancellationToken);
        return ScoringIncrements.Find(request.Model, rows, plan, scores);
    }

    private async Task RequireJoinableAsync(
        ModelVersionId model,
        long rows,
        CancellationToken cancellationToken
    )
    {
        var serving = await models.GetPolicyAsync(model.Name, cancellationToken);
        if (serving.Policy is not { Traffic: not null, Watch.Quality: { } quality })
            throw new InvalidInputException(
                $"prediction_ids: model '{model.Name}' stores no predictions for ground truth. Add 'traffic' and 'watch.quality' to its serving policy."
            );
        if (rows * quality.Sample > quality.MaxPredictions)
            throw new InvalidInputException(
                $"prediction_ids: the job has {rows} rows, but model '{model.Name}' keeps {quality.MaxPredictions} predictions. Raise watch.quality.maxPredictions, or lower watch.quality.sample."
            );
    }
}
