using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Forecasts;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Tasks;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Serving.Tasks;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Services.Serving.Forecasts;

/// <summary>Supplies forecasts with their series' histories, from the newest version of their training dataset that fits them. Thread-safe.</summary>
public sealed class SeriesHistories(
    IGrainFactory grains,
    IModelSource source,
    ILocalArtifacts artifacts,
    IDatasetShards shards,
    IProjects projects,
    TimeProvider time
) : IServedHistory, IDatabaseCache
{
    private const int MaxVersions = 32;
    private const int MaxPreviewNotes = 5;

    /// <summary>While the dataset's grain is unreachable, forecasts continue from the rows that were read last.</summary>
    private static readonly TimeSpan RefreshTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly Dictionary<ModelVersionId, Entry> _entries = [];

    /// <summary>Adds the input that a forecast computes from each row's history, unless the request has it.</summary>
    /// <exception cref="InvalidInputException">A row has no valid series or time, or the dataset is gone.</exception>
    public async ValueTask<InferenceRequest> CompleteAsync(
        ModelVersionId version,
        ModelSignature signature,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        if (request.Parameters.Explain is not null)
            throw new InvalidInputException(
                $"explain: {version} is {TaskRegistry.Of(signature).FindObstacle(TaskCapability.Explanations)}."
            );
        if (request.Inputs.Any(input => input.Name == signature.Inputs[^1].Name))
            return request;

        var plan = await GetPlanAsync(version, cancellationToken);
        var rows = SeriesKeys.Read(version, plan, signature, request);
        var table = await GetTableAsync(version, cancellationToken);
        var history = ForecastContext.CreateInput(plan, table, rows, sent: null, request.Inputs);
        return request with { Inputs = [.. request.Inputs, history] };
    }

    /// <summary>Replaces the history input that was computed for another version with a shadow's own.</summary>
    internal async ValueTask<InferenceRequest> ReplaceAsync(
        ModelVersionId version,
        ModelSignature signature,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        var context = ForecastContext.Of(request);
        if (context is not null)
            request = request with { Inputs = [.. request.Inputs.SkipLast(1)] };
        if (context?.Sent is not { } sent)
            return await CompleteAsync(version, signature, request, cancellationToken);

        // The shadow's grid may start at another time.
        var plan = await GetPlanAsync(version, cancellationToken);
        var rows = SeriesKeys.Read(version, plan, signature, request);
        var history = ForecastContext.CreateInput(plan, sent.ToTable(plan), rows, sent);
        return request with { Inputs = [.. request.Inputs, history] };
    }

    /// <summary>Returns a version's plan.</summary>
    /// <exception cref="InvalidInputException">The version is not a forecast.</exception>
    public async ValueTask<ForecastPlan> GetPlanAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    ) => (await GetEntryAsync(version, cancellationToken)).Plan;

    /// <summary>Returns the series of a version's dataset, with every row that was appended before the call.</summary>
    /// <exception cref="InvalidInputException">The dataset is gone, or lacks a column.</exception>
    public async Task<SeriesTable> GetTableAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    ) => (await GetHistoryAsync(version, cancellationToken)).Table;

    /// <inheritdoc/>
    public async Task<DatasetVersionId?> FindSourceAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return (await GetHistoryAsync(version, cancellationToken)).Source.Id;
        }
        catch (Exception error) when (MeansNoHistory(error))
        {
            return null;
        }
    }

    /// <inheritdoc/>
    public async Task<HistoryEffect> PreviewAsync(
        ModelVersionId version,
        HistoryCandidate candidate,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var entry = await GetEntryAsync(version, cancellationToken);
            var chooser = CreateChooser(version, entry);
            var history = await chooser.ChooseAsync(candidate, cancellationToken);
            if (history.Source.Id != candidate.Id)
                return new(
                    Follows: false,
                    [.. history.Table.Caveats[null].Select(note => note.Text)]
                );

            var notes = history.Table.Caveats.SelectMany(each => each).ToList();
            if (
                notes.Count > 0
                && await chooser.FindPreviousAsync(candidate, cancellationToken) is { } previous
            )
            {
                var before = await chooser.ChooseAsync(previous, cancellationToken);
                notes.RemoveAll(note => before.Table.Caveats[note.Key].Contains(note));
            }

            List<string> texts =
            [
                .. notes
                    .OrderBy(note => note.IsRoutine)
                    .Take(MaxPreviewNotes)
                    .Select(note =>
                        note.Key is [_, ..] key
                            ? $"'{string.Join(", ", SeriesTable.PartsOf(key))}': {note.Text}"
                            : note.Text
                    ),
            ];
            if (notes.Count > texts.Count)
                texts.Add($"Further notes: {notes.Count - texts.Count:N0}.");
            return new(Follows: true, texts);
        }
        catch (Exception error) when (MeansNoHistory(error))
        {
            return new(Follows: false, [error.Message]);
        }
    }

    /// <inheritdoc/>
    public async Task RequireReadableAsync(
        ModelVersionId version,
        string path,
        DatasetVersionId dataset,
        CancellationToken cancellationToken
    )
    {
        var plan = ReadPlan(version, path);
        var manifest = await grains
            .GetGrain<IDatasetGrain>(dataset.Name)
            .GetVersionAsync(dataset.Version, cancellationToken)
            ?? throw new NotFoundException($"Dataset version {dataset} was not found.");
        var reader = await new SeriesFiles(plan, artifacts, shards).ReadAsync(
            HistoryCandidate.Of(manifest),
            dataset.Version,
            cancellationToken
        );

        var grid = await DedicatedThread.RunAsync(reader.DetectGrid, CancellationToken.None);
        if (grid.Unit != plan.Grid!.Unit || grid.Step != plan.Grid.Step)
            throw new InvalidInputException(
                $"dataset: {version} has a step of {plan.Grid.Describe()}, but {dataset} has a step of {grid.Describe()}."
            );

        var table = await DedicatedThread.RunAsync(
            () => reader.ToTable(plan.Grid),
            CancellationToken.None
        );
        if (table.Series.Count == 0)
            throw new InvalidInputException(
                $"dataset: {version} can read no series of {dataset}. {table.Problems.Values.Concat(table.Notes).FirstOrDefault()}"
            );
    }

    /// <summary>Returns what a version stores of its backtest.</summary>
    public async Task<StoredBacktests> GetBacktestsAsync(
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    )
    {
        var plan = await GetPlanAsync(version.Id, cancellationToken);
        if (version.Weights is not { } weights)
            return new(plan, weights: null);

        using var file = await artifacts.AcquireAsync(weights, cancellationToken);
        return await DedicatedThread.RunAsync(
            () => new StoredBacktests(plan, SafetensorsFile.Read(file.Path).Tensors),
            CancellationToken.None
        );
    }

    /// <summary>Reads the series of a dataset to evaluate, with their rows. A hold-out dataset continues the version's own history.</summary>
    /// <exception cref="InvalidInputException">The dataset lacks a column.</exception>
    internal async Task<SeriesTable> ReadEvaluatedAsync(
        ModelVersionId version,
        DatasetManifest dataset,
        CancellationToken cancellationToken
    )
    {
        var entry = await GetEntryAsync(version, cancellationToken);
        var earlier =
            entry.Dataset?.Name == dataset.Id.Name
                ? null
                : await FindTableAsync(version, entry.Plan, cancellationToken);
        var reader = await new SeriesFiles(entry.Plan, artifacts, shards).ReadAsync(
            HistoryCandidate.Of(dataset),
            trainedOn: null,
            cancellationToken
        );
        return await DedicatedThread.RunAsync(
            () =>
            {
                if (earlier is not null)
                    reader.AddEarlier(earlier);
                return reader.ToTable(entry.Plan.Grid!, keepsRows: true);
            },
            CancellationToken.None
        );
    }

    /// <summary>Returns a version's history; null if it has none, or forecasts other series than a plan.</summary>
    internal async Task<SeriesTable?> FindTableAsync(
        ModelVersionId version,
        ForecastPlan plan,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var entry = await GetEntryAsync(version, cancellationToken);
            return entry.Plan.HasSeriesOf(plan)
                ? await GetTableAsync(version, cancellationToken)
                : null;
        }
        catch (Exception error) when (MeansNoHistory(error))
        {
            return null;
        }
    }

    /// <inheritdoc/>
    public void DropCached()
    {
        lock (_lock)
            _entries.Clear();
    }

    private async Task<ChosenHistory> GetHistoryAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        var entry = await GetEntryAsync(version, cancellationToken);
        var chooser = CreateChooser(version, entry);
        var name = entry.Dataset!.Value.Name;
        var cached = entry.History;
        var known = cached is { IsCompletedSuccessfully: true } ? await cached : null;
        var timeout = known is null ? Timeout.InfiniteTimeSpan : RefreshTimeout;
        try
        {
            var latest = await grains
                .GetGrain<IDatasetGrain>(name)
                .GetVersionAsync(version: null, CancellationToken.None)
                .WaitAsync(timeout, time, cancellationToken)
                ?? throw NoHistory(version, $"its dataset '{name}' was deleted");
            var isCurrent =
                known is null
                || await chooser
                    .IsCurrentAsync(known, CancellationToken.None)
                    .WaitAsync(timeout, time, cancellationToken);
            return await Refresh(entry, chooser, latest, isCurrent ? null : cached)
                .WaitAsync(cancellationToken);
        }
        catch (Exception error) when (known is not null && SiloFailures.IsSiloFailure(error))
        {
            return known;
        }
    }

    private HistoryChooser CreateChooser(ModelVersionId version, Entry entry)
    {
        if (entry.Dataset is not { } trainedOn)
            throw NoHistory(
                version,
                "its training dataset is not in this cluster, and it was imported without --dataset"
            );
        if (projects.Any)
            projects.Require(
                version.Name,
                [ResourceUse.Read(ResourceKind.Dataset, trainedOn.Name)]
            );

        return new(
            entry.Plan,
            trainedOn,
            grains.GetGrain<IDatasetGrain>(trainedOn.Name),
            new(entry.Plan, artifacts, shards)
        );
    }

    private static ForecastPlan ReadPlan(ModelVersionId version, string path)
    {
        using var onnx = File.OpenRead(path);
        return PlanFile.Find(onnx)?.Heads[0].Task as ForecastPlan
            ?? throw new InvalidInputException(
                $"The file of {version} has no forecast plan that this release can read."
            );
    }

    private static bool MeansNoHistory(Exception error) =>
        error is InvalidInputException or NotFoundException or AccessRefusedException;

    private static InvalidInputException NoHistory(ModelVersionId version, string reason) =>
        new(
            $"{version} has no history to forecast from, because {reason}. Send the series' history with a forecast request."
        );

    private async ValueTask<Entry> GetEntryAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        lock (_lock)
        {
            if (_entries.TryGetValue(version, out var known))
            {
                known.UsedAt = time.GetTimestamp();
                return known;
            }
        }

        var record = await source.FindVersionAsync(version, cancellationToken)
            ?? throw new NotFoundException($"Model version {version} was not found.");
        if (record.Signature.Horizon is null)
            throw new InvalidInputException(
                $"{version} is not a forecast; train a model with 'type: forecast'."
            );

        using var file = await artifacts.AcquireAsync(record.Onnx, cancellationToken);
        var plan = ReadPlan(version, file.Path);
        lock (_lock)
        {
            _entries.TryAdd(
                version,
                new Entry(plan, record.Lineage.Dataset) { UsedAt = time.GetTimestamp() }
            );
            var entry = _entries[version];
            Evict(except: entry);
            return entry;
        }
    }

    /// <summary>Reads the rows again if their files differ, as after an append or an erasure. Concurrent calls share one read.</summary>
    private Task<ChosenHistory> Refresh(
        Entry entry,
        HistoryChooser chooser,
        DatasetManifest latest,
        Task<ChosenHistory>? outdated
    )
    {
        lock (_lock)
        {
            if (
                entry.History is { IsFaulted: false, IsCanceled: false } history
                && history != outdated
                && entry.Latest!.Matches(latest)
            )
                return history;

            var candidate = HistoryCandidate.Of(latest);
            entry.Latest = candidate;
            entry.Rows = latest.Rows;
            Evict(except: entry);
            var loading = Task.Run(
                async () =>
                {
                    var chosen = await chooser.ChooseAsync(candidate, CancellationToken.None);
                    entry.Rows = chosen.Table.Steps;
                    return chosen;
                },
                CancellationToken.None
            );
            entry.History = loading;
            return loading;
        }
    }

    private void Evict(Entry except)
    {
        foreach (
            var (version, _) in _entries
                .Where(each => each.Value != except)
                .OrderBy(each => each.Value.UsedAt)
                .ToList()
        )
        {
            if (
                _entries.Count > MaxVersions
                || _entries.Values.Sum(entry => entry.Rows) > 2L * SeriesTable.MaxSteps
            )
                _entries.Remove(version);
        }
    }

    private sealed class Entry(ForecastPlan plan, DatasetVersionId? dataset)
    {
        public ForecastPlan Plan => plan;

        public DatasetVersionId? Dataset => dataset;

        public HistoryCandidate? Latest { get; set; }

        public long Rows { get; set; }

        public Task<ChosenHistory>? History { get; set; }

        public long UsedAt { get; set; }
    }
}
