using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Search;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Pretrained;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Training;
using OrleansMl.Services.Training.Data;

namespace OrleansMl.Services.Search;

/// <summary>Resolves a search's dataset version, search spaces and compute slots.</summary>
public sealed class SearchSetup(
    IGrainFactory grains,
    TrainingSlots trainingSlots,
    PastSearches past,
    DataResolver resolver,
    TimeDetection detection,
    TrainingStarts starts,
    TrainingEncoders encoders,
    WorkerMemory? memory = null,
    IClusterUpgrade? upgrade = null
)
{
    /// <summary>The minimum row count for pruning trials.</summary>
    internal const long HalvingRows = 5_000;

    /// <summary>Resolves the settings that stay fixed throughout the search.</summary>
    /// <param name="madeOf">The data and start version that were found when it was submitted; none: they are looked for now.</param>
    /// <exception cref="InvalidInputException">The search document is invalid.</exception>
    /// <exception cref="NotFoundException">There is no such dataset.</exception>
    public async Task<SearchState> FindAsync(
        SearchDocument document,
        IReadOnlyList<string> madeOf,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        ArgumentNullException.ThrowIfNull(madeOf);
        var pool = await trainingSlots.GetPoolAsync(cancellationToken);
        var slots = pool.Slots.Count;
        if (slots == 0)
            throw new InvalidInputException(
                "No silo in the cluster has a training slot. Install the package orleansml-training (in a .NET app, OrleansMl.Training) on at least one silo, and try again."
            );
        var source = await FindDataAsync(
            // Use the pinned version; a newer one may have appeared since submission.
            madeOf.Count > 0
                ? madeOf[0]["data/".Length..]
                : SearchSubject.DatasetOf(document),
            cancellationToken
        );
        var pinned = await PinEncodersAsync(document, madeOf, cancellationToken);
        document = document.WithEncoders(pinned) with
        {
            DefaultsRevision = await DefaultsRevisions.ChooseAsync(upgrade, cancellationToken),
        };
        var config = SearchSubject.ConfigOf(document, source);
        document = document with
        {
            KeepsNumericIds = await SubmissionDefaults.ServesNumericIdsAsync(
                grains,
                config.Model,
                cancellationToken
            ),
        };
        var data = await resolver.ResolveTrainingAsync(
            config with
            {
                RowClass = document.RowClass,
            },
            cancellationToken
        );
        var dataset = data.AsSource();
        var time = await detection.FindAsync(document, dataset, cancellationToken);
        var begun = await encoders.UseAsync(
            pinned,
            files =>
                config.StartFrom is { } start
                    ? BeginFromAsync(
                        start.Model,
                        madeOf,
                        from => Begin(from, files),
                        cancellationToken
                    )
                    : Task.FromResult(Begin(from: null, files)),
            cancellationToken
        );
        List<string> notes = [.. begun.Notes];
        if (time is not null)
            notes.Add(
                $"The search's trials are cross-validated by time, because '{time.Target}' is autocorrelated along '{time.Column}' (correlation {time.Correlation:0.00}). Random folds would overstate how well the model predicts later rows."
            );
        if (
            await RolledBackStart.FindWarningAsync(
                grains,
                config,
                begun.StartVersion,
                cancellationToken
            ) is
            { } warning
        )
            notes.Add(warning);

        var state = begun with
        {
            TrainingSet = data.Rows.Id == source.Id ? null : data.Rows.Id,
            DetectedTime = time?.Column,
            Notes = notes,
        };
        return await past.BeginAsync(document, dataset, state, cancellationToken);

        SearchState Begin(ModelStart? from, IReadOnlyList<EncoderFile> files) =>
            SearchSubject.Begin(
                document with
                {
                    Time = time?.Column ?? document.Time,
                    EncoderFiles = files,
                    Memory = memory ?? WorkerMemory.Unlimited,
                },
                dataset,
                slots + pool.WorkSlots.GetValueOrDefault(TrialDocument.Kind),
                from
            );
    }

    private async Task<IReadOnlyList<PinnedEncoder>> PinEncodersAsync(
        SearchDocument document,
        IReadOnlyList<string> madeOf,
        CancellationToken cancellationToken
    )
    {
        // An alias may have moved since the search was submitted.
        var submitted = madeOf
            .Where(node => node.StartsWith("model/", StringComparison.Ordinal))
            .Select(node => node["model/".Length..])
            .ToList();
        var references = document.ListEncoders().ToList();
        var pinned = await encoders.PinAsync(
            submitted.Count < references.Count ? references : submitted.Take(references.Count),
            cancellationToken
        );
        return
        [
            .. pinned.Zip(references, (encoder, reference) =>
                encoder with
                {
                    Reference = reference,
                }
            ),
        ];
    }

    private async Task<SearchState> BeginFromAsync(
        string reference,
        IReadOnlyList<string> madeOf,
        Func<ModelStart, SearchState> begin,
        CancellationToken cancellationToken
    )
    {
        // An alias may have moved since the search was submitted.
        var (start, state) = await starts.FindAsync(
            madeOf.Count > 0 ? madeOf[^1]["model/".Length..] : reference,
            begin,
            cancellationToken
        );
        return state with { StartVersion = start.Version };
    }

    /// <summary>Returns the lineage names of the search's dataset (first), its feature views and their tables, its encoders, and its start version (last).</summary>
    internal async Task<IReadOnlyList<string>> FindSourcesAsync(
        SearchDocument document,
        CancellationToken cancellationToken
    )
    {
        var source = await FindDataAsync(SearchSubject.DatasetOf(document), cancellationToken);
        var pinned = await encoders.PinAsync(document.ListEncoders(), cancellationToken);
        var config = SearchSubject.ConfigOf(document.WithEncoders(pinned), source);

        List<string> sources =
        [
            .. await resolver.FindTrainingSourcesAsync(config, cancellationToken),
            .. pinned.Select(encoder => LineageNodeIds.Of(encoder.Version)),
        ];
        if (config.StartFrom is not { } from)
            return sources;

        var start = await starts.FindAsync(from.Model, cancellationToken);
        return [.. sources, LineageNodeIds.Of(start.Version)];
    }

    /// <summary>Resolves a dataset reference to a version.</summary>
    /// <exception cref="NotFoundException">There is no such dataset.</exception>
    public async Task<DatasetManifest> FindDataAsync(
        string dataset,
        CancellationToken cancellationToken
    )
    {
        var reference = DatasetReference.Parse(dataset);
        return await grains
            .GetGrain<IDatasetGrain>(reference.Name)
            .GetVersionAsync(reference.Version, cancellationToken)
            ?? throw new NotFoundException($"Dataset {reference} was not found. Import it first.");
    }

    /// <summary>Lists the search spaces. Deterministic for a given search.</summary>
    public async Task<IReadOnlyList<NamedSpace>> ListSpacesAsync(
        SearchDocument document,
        SearchState state,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        ArgumentNullException.ThrowIfNull(state);
        var dataset = await SearchRows.GetAsync(grains, state, cancellationToken);
        return SearchSubject.SpacesOf(
            SearchSampling.Apply(document, state).WithEncoders(state.Encoders) with
            {
                DefaultsRevision = state.DefaultsRevision,
                KeepsNumericIds = state.KeepsNumericIds,
                Time = state.DetectedTime ?? document.Time,
                Training = state.StartVersion is { } start
                    ? document.Training!.WithStart(start)
                    : document.Training,
            },
            dataset,
            state.Model,
            state.Past
        );
    }
}
