using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Scoring;
using OrleansMl.Core.Security;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Serving.Routing;
using static System.FormattableString;

namespace OrleansMl.Services.Scoring;

/// <summary>Submits scoring jobs, after pinning versions and validating the data against the model.</summary>
public sealed class ScoringSubmission(
    ScoringPlanner planner,
    ModelSignatures signatures,
    IArtifactStore artifacts,
    Derivations derivations,
    IGrainFactory grains,
    TimeProvider time
)
{
    /// <summary>Submits a batch scoring job. Idempotent for the same ID and definition.</summary>
    /// <param name="text">The definition, YAML or JSON.</param>
    /// <param name="id">The job ID, or null to generate one.</param>
    /// <param name="require">Throws if the caller may not access a model.</param>
    /// <param name="by">The caller's identity.</param>
    public async Task<InferenceJobSnapshot> SubmitAsync(
        string text,
        string? id,
        Action<string> require,
        string by,
        CancellationToken cancellationToken
    )
    {
        if (!ScoringDocument.TryParse(text, out var document, out var errors))
            throw DocumentError.ToException("job", errors);
        require(document.Model.Model);
        var (grain, known) = await FindAsync(id, cancellationToken);
        return await grain.SubmitAsync(
            await planner.PlanAsync(grains, document.ToRequest(), known, by, cancellationToken),
            cancellationToken
        );
    }

    /// <summary>Lists the resources that a job's definition uses.</summary>
    /// <exception cref="InvalidInputException">The definition is invalid.</exception>
    public static IEnumerable<ResourceUse> GetUses(string text) =>
        ScoringDocument.TryParse(text, out var document, out var errors)
            ? ResourceUses.Of(document.ToRequest())
            : throw DocumentError.ToException("job", errors);

    /// <summary>Generates a job ID without a project's prefix.</summary>
    public string NewId() =>
        Invariant($"job-{time.GetUtcNow():yyyyMMdd-HHmmss}-{Guid.NewGuid().ToString("N")[..8]}");

    /// <summary>Finds the dataset version produced by an identical earlier job, or null.</summary>
    public async Task<DatasetManifest?> FindDoneAsync(
        string text,
        CancellationToken cancellationToken
    )
    {
        if (!ScoringDocument.TryParse(text, out var document, out var errors))
            throw DocumentError.ToException("job", errors);

        // The destination or the output may have changed since the earlier job wrote to it, and its IDs may have expired.
        if (
            document
            is { WriteTo: not null }
                or { PredictionIds: true }
                or { Rows: TrainingRowScope.New }
        )
            return null;

        var spec = await planner.PlanAsync(
            grains,
            document.ToRequest(),
            known: null,
            by: "",
            cancellationToken
        );
        if (
            spec.Output is null
            || await ReadsCurrentFeaturesAsync(spec, cancellationToken)
            || await derivations.FindAsync(LineageNodeIds.HashOfScoring(spec), cancellationToken)
                is not { } made
        )
            return null;
        var id = DatasetVersionId.Parse(made.Made["data/".Length..], CultureInfo.InvariantCulture);
        return await grains
            .GetGrain<IDatasetGrain>(id.Name)
            .GetVersionAsync(id.Version, cancellationToken);
    }

    /// <summary>Submits an inference request for background processing.</summary>
    /// <param name="model">The model, for which the caller is already authorized.</param>
    /// <param name="reference">A version number, an alias or <c>latest</c>; empty selects the default version.</param>
    /// <param name="request">The tensors.</param>
    /// <param name="id">The job ID, or null to generate one.</param>
    /// <param name="keepFor">The result's retention period, or null for the silo's default.</param>
    /// <param name="by">The caller's identity.</param>
    public async Task<InferenceJobSnapshot> SubmitAsync(
        string model,
        string reference,
        InferenceRequest request,
        string? id,
        TimeSpan? keepFor,
        string by,
        CancellationToken cancellationToken
    )
    {
        var (grain, known) = await FindAsync(id, cancellationToken);
        var version = await planner.ResolveAsync(model, reference, known, cancellationToken);
        var signature = await signatures.GetAsync(version, cancellationToken);
        var inputs = TensorValidation.Check(version, signature, request);
        await signatures.CheckDatesAsync(version, request, cancellationToken);
        using var content = new MemoryStream(TensorFile.Write(inputs));
        var stored = await artifacts.PutAsync(content, cancellationToken);
        return await grain.SubmitAsync(
            new InferenceJobSpec
            {
                Model = version,
                Request = stored.Id,
                ChunkRows = ScoringPlanner.DefaultChunkRows,
                KeepFor = keepFor,
                Rows = RequestScoring.RowsOf(signature, inputs),
                SubmittedBy = by,
            },
            cancellationToken
        );
    }

    // Such features change without new data as events leave their windows.
    private async Task<bool> ReadsCurrentFeaturesAsync(
        InferenceJobSpec spec,
        CancellationToken cancellationToken
    )
    {
        if (spec is not { FeatureSources: not null, Dataset: { } dataset })
            return false;

        var rows = await grains
            .GetGrain<IDatasetGrain>(dataset.Name)
            .GetVersionAsync(dataset.Version, cancellationToken)
            ?? throw new NotFoundException($"Dataset {dataset} was not found.");
        using var inputs = await signatures.OfRowsAsync(
            spec.Model,
            RowSource.Of(rows) with
            {
                AllowsOrder = true,
            },
            cancellationToken
        );
        return inputs.Join is { DependsOnCurrentTime: true };
    }

    private async Task<(IInferenceJobGrain Grain, InferenceJobSnapshot? Known)> FindAsync(
        string? id,
        CancellationToken cancellationToken
    )
    {
        if (id is null)
            return (grains.GetGrain<IInferenceJobGrain>(NewId()), null);
        var grain = grains.GetGrain<IInferenceJobGrain>(id);
        return (grain, await grain.GetAsync(cancellationToken));
    }
}
