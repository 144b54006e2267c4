using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Serving;

namespace OrleansMl.Grains.Scoring;

/// <summary>Validates and compares scoring job specs, and builds a job's catalog row.</summary>
internal static class ScoringSpecs
{
    private const int MaxSubmitterLength = 200;
    private const int MaxPrefixLength = 50;
    private const int MaxCatalogErrorLength = 500;
    private const int MaxChunkRows = 1_000_000;

    /// <exception cref="InvalidInputException">The id or the spec is invalid.</exception>
    public static void Check(string id, InferenceJobSpec spec, int maxChunks)
    {
        if (!ResourceName.IsValid(id))
            throw new InvalidInputException(
                $"'{id}' is not a valid job id: expected 1 to {ResourceName.MaxLength} characters. Use only lower-case letters, digits, '.', '_' and '-', and begin with a letter or digit."
            );

        if (spec.Request is null == spec.Dataset is null)
            throw new InvalidInputException(
                $"job '{id}': expected either an inference request or a dataset to score, got {(spec.Request is null ? "neither" : "both")}."
            );
        if (spec.Request is not null && (spec.Output is not null || spec.Keep.Count > 0))
            throw new InvalidInputException(
                $"job '{id}': 'output' and 'keep' only apply when scoring a dataset, but this job runs a single inference request. Remove 'output' and 'keep'."
            );
        if (spec is { Request: not null, WriteTo: not null })
            throw new InvalidInputException(
                $"job '{id}': 'write_to' only applies when scoring a dataset."
            );
        if (spec is { Request: not null, PredictionIds: true })
            throw new InvalidInputException(
                $"job '{id}': 'prediction_ids' only applies when scoring a dataset."
            );
        if (spec is { Request: not null, Accelerator: not null })
            throw new InvalidInputException(
                $"job '{id}': 'accelerator' only applies when scoring a dataset."
            );
        if (
            spec.Accelerator
            is not (null or Accelerators.Auto or Accelerators.Cpu or Accelerators.Cuda)
        )
            throw new InvalidInputException(
                $"job '{id}': 'accelerator' must be auto, cpu or cuda, got '{spec.Accelerator}'."
            );
        if (spec.Split is not null && !DatasetSplits.Names.Contains(spec.Split))
            throw new InvalidInputException(
                $"job '{id}': 'split' must be train, validation or test, got '{spec.Split}'."
            );
        if (spec.Output is not null && !ResourceName.IsValid(spec.Output))
            throw new InvalidInputException(
                $"job '{id}': the output '{spec.Output}' is not a valid dataset name."
            );

        if (spec.ChunkRows is < 1 or > MaxChunkRows)
            throw new InvalidInputException(
                $"job '{id}': 'chunkRows' must be from 1 to {MaxChunkRows}, got {spec.ChunkRows}."
            );
        if (spec is { Increment: not null, Output: null })
            throw new InvalidInputException($"job '{id}': 'rows: new' needs an 'output' dataset.");
        if (spec.Rows < (spec.Increment is null ? 1 : 0))
            throw new InvalidInputException($"job '{id}': the input has no rows.");
        if (spec.Rows > (long)spec.ChunkRows * maxChunks)
            throw new InvalidInputException(
                $"job '{id}': the input has {spec.Rows} rows, but a job can have at most {maxChunks} chunks of {spec.ChunkRows} rows each. Increase 'chunk_rows' or the chunk limit ({ScoringOptions.Section}:{nameof(ScoringOptions.MaxChunks)})."
            );

        if (spec.KeepFor < TimeSpan.FromMinutes(1) || spec.KeepFor > TimeSpan.FromDays(3_650))
            throw new InvalidInputException(
                $"job '{id}': 'keepFor' must be from 1 minute to 3,650 days, got {spec.KeepFor}."
            );
        if (spec.Prefix.Length > MaxPrefixLength || spec.SubmittedBy.Length > MaxSubmitterLength)
            throw new InvalidInputException(
                $"job '{id}': the output column prefix ('prefix') can have at most {MaxPrefixLength} characters, and the submitter's name at most {MaxSubmitterLength} characters. Shorten whichever is too long."
            );
    }

    public static bool AreSame(InferenceJobSpec a, InferenceJobSpec b) =>
        a.Keep.SequenceEqual(b.Keep)
        && a with
        {
            Keep = [],
            SubmittedBy = "",
            FeatureSources = null,
        } == b with { Keep = [], SubmittedBy = "", FeatureSources = null };

    public static CatalogEntry Row(InferenceJobSnapshot job) =>
        CatalogPublisher.Row(
            CatalogKinds.InferenceJob,
            job.Id,
            job.Phase.ToString(),
            job.SubmittedAt,
            new InferenceJobSummary
            {
                Id = job.Id,
                Model = job.Spec.Model,
                Dataset = job.Spec.Dataset,
                Phase = job.Phase,
                RowsDone = job.RowsDone,
                Rows = job.Spec.Rows,
                ResultDataset = job.ResultDataset,
                Error = job.Error is { Length: > MaxCatalogErrorLength } error
                    ? error[..MaxCatalogErrorLength]
                    : job.Error,
                SubmittedAt = job.SubmittedAt,
                EndedAt = job.EndedAt,
            }
        );
}
