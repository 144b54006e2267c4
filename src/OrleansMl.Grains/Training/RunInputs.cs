using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Privacy;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Training;

namespace OrleansMl.Grains.Training;

/// <summary>Acquires and releases what a run reads: its dataset, that dataset's privacy budget, and the files of other model versions.</summary>
internal sealed class RunInputs(
    string run,
    string owner,
    TrainingRunSpec spec,
    IGrainFactory grains,
    IArtifactReferences references
)
{
    public string MissingDatasetMessage =>
        $"Dataset version {string.Join(" or ", Datasets)} was not found; import it first.";

    private IEnumerable<DatasetVersionId> Datasets =>
        new[] { spec.Dataset, spec.OpenRows }.OfType<DatasetVersionId>();

    private IDatasetGrain Dataset => grains.GetGrain<IDatasetGrain>(spec.Dataset.Name);

    /// <summary>Charges a new run to its dataset's privacy budget, if any, and checks that the dataset exists and the model's name is free.</summary>
    public async Task AdmitAsync(TrashedModels trashed, CancellationToken cancellationToken)
    {
        await trashed.RequireFreeNameAsync(spec.Model, cancellationToken);

        // The charge is durable before the run exists. A run's ID is never reused, so repeating it after a crash is safe.
        if (spec.DatasetPolicy is not null)
            await Dataset.ChargeAsync(CreateCharge(), cancellationToken);
        if (await GetDatasetAsync(cancellationToken) is null)
            throw new NotFoundException(MissingDatasetMessage);
    }

    public Task<DatasetManifest?> GetDatasetAsync(CancellationToken cancellationToken) =>
        spec.DatasetPolicy is null
            ? Dataset.GetVersionAsync(spec.Dataset.Version, cancellationToken)
            : Dataset.GetChargedVersionAsync(spec.Dataset.Version, run, cancellationToken);

    /// <summary>Returns null if the run has no open rows. Otherwise, they must be held.</summary>
    public async Task<DatasetManifest?> GetOpenRowsAsync(CancellationToken cancellationToken) =>
        spec.OpenRows is { } open
            ? await grains
                .GetGrain<IDatasetGrain>(open.Name)
                .GetVersionAsync(open.Version, cancellationToken)
            : null;

    public async Task HoldAsync(CancellationToken cancellationToken)
    {
        foreach (var dataset in Datasets)
            await grains
                .GetGrain<IDatasetGrain>(dataset.Name)
                .HoldAsync(new() { Holder = owner, Version = dataset.Version }, cancellationToken);

        // The warm-start version or an encoder may be deleted while the run is queued, but every attempt needs its files.
        if (spec.Start is { } start)
            await references.AddAsync(owner, FilesOf(start), cancellationToken);
        if (spec.Encoders is { } encoders)
            await references.AddAsync(
                owner,
                [.. encoders.Select(encoder => encoder.Onnx).Distinct()],
                cancellationToken
            );
    }

    /// <summary>Holds the inputs. Returns false if the dataset version was deleted before the first hold; the next attempt then fails the run.</summary>
    public async Task<bool> TryHoldAsync(CancellationToken cancellationToken)
    {
        try
        {
            await HoldAsync(cancellationToken);
            return true;
        }
        catch (NotFoundException)
        {
            return false;
        }
    }

    public async Task ReleaseDatasetAsync()
    {
        foreach (var dataset in Datasets)
            await grains
                .GetGrain<IDatasetGrain>(dataset.Name)
                .ReleaseAsync(owner, CancellationToken.None);
    }

    /// <summary>Releases the warm-start and encoder files of a run that has succeeded.</summary>
    public async Task ReleaseModelFilesAsync(TrainingRunState state)
    {
        // No further attempt needs the files of other versions, and holding them would keep those versions from being purged.
        var borrowed = (spec.Encoders ?? [])
            .Select(encoder => encoder.Onnx)
            .Concat(spec.Start is { } start ? FilesOf(start) : []);
        if (borrowed.Where(file => file != state.Weights).ToList() is { Count: > 0 } files)
            await references.RemoveAsync(owner, files, CancellationToken.None);
    }

    /// <summary>Runs after training, so that it also covers a version that was blocked or rolled back during the run.</summary>
    public async Task<AttemptResult> WarnOfInputsAsync(
        AttemptResult result,
        CancellationToken cancellationToken
    )
    {
        // An online run follows rollbacks, so its start is not the parent of its later versions.
        if (
            spec is { Start: { } start, Topic: null }
            && StoredConfigs.Find(spec.Config) is { } config
        )
            result = Warn(
                result,
                TrainingWarningCodes.RolledBackStart,
                await RolledBackStart.FindWarningAsync(
                    grains,
                    config,
                    start.Version,
                    cancellationToken
                )
            );

        var source = spec.Data?.Source ?? spec.Dataset;
        return Warn(
            result,
            TrainingWarningCodes.BlockedData,
            await BlockedRows.FindWarningAsync(grains, source, cancellationToken)
        );
    }

    private static AttemptResult Warn(AttemptResult result, string code, string? message)
    {
        if (message is null)
            return result;

        // Null means that the leakage checks did not run. A list would tell promotion rules that they passed.
        if (result.Warnings is null)
            return result with { Notes = [.. result.Notes, message] };

        var warning = new TrainingWarning { Code = code, Message = message };
        return result with { Warnings = [warning, .. result.Warnings] };
    }

    private BudgetCharge CreateCharge()
    {
        var guarantee = spec.Privacy
            ?? throw new InvalidInputException(
                $"run '{run}': a private dataset requires differential privacy; add 'privacy' to the configuration."
            );
        return new BudgetCharge
        {
            Run = run,
            Version = spec.Dataset.Version,
            Epsilon = guarantee.Epsilon,
            Delta = guarantee.Delta,
            By = spec.SubmittedBy,
        };
    }

    /// <summary>Lists the files that an attempt produced.</summary>
    public static ArtifactId[] FilesOf(AttemptResult result) =>
        [
            .. new[]
            {
                result.Onnx,
                result.Weights,
                result.Golden,
                result.Judged?.Predictions,
            }.OfType<ArtifactId>(),
        ];

    private static ArtifactId[] FilesOf(TrainingStart start) =>
        start.Carried is { } carried
            ? [start.Onnx, start.Weights, carried]
            : [start.Onnx, start.Weights];
}
