using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Races;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Decisions;
using OrleansMl.Retraining.Core.Races;

namespace OrleansMl.Retraining.Rows;

/// <summary>Enters a cycle's sound outcomes in the <see cref="Race"/>, for which the first version predicts a sample of them.</summary>
internal sealed class RaceScoring(
    IGrainFactory grains,
    OutcomeDatasets datasets,
    RowScoring scoring,
    TimeProvider time
)
{
    private const int MaxAncestors = 20;

    /// <param name="rows">The dataset without the outcomes.</param>
    public async Task<RaceState> AddAsync(
        Cycle cycle,
        DatasetManifest rows,
        IReadOnlyList<OutcomeRow> outcomes,
        ScreenedOutcomes screened,
        CancellationToken cancellationToken
    )
    {
        var race = new Race(cycle);
        List<OutcomeRow> sound = [.. outcomes.Where((_, row) => screened.Reasons[row] is null)];
        if (sound.TrueForAll(row => row.IsEarlier))
            return race.State;

        var ofFirst = await FindFirstAsync(cycle, cancellationToken) is { } first
            ? await PredictAsync(
                first,
                race.ChooseSample(sound),
                sound,
                screened.Schema,
                screened.SelectSound(),
                cancellationToken
            )
            : null;
        return await DedicatedThread.RunAsync(
            () => race.Add(sound, rows, ofFirst, time.GetUtcNow()),
            cancellationToken
        );
    }

    /// <summary>Returns the first version; null if it was deleted, or if an erasure has or may have affected it.</summary>
    public Task<ModelVersionSnapshot?> FindFirstAsync(
        Cycle cycle,
        CancellationToken cancellationToken
    ) => FindFirstAsync(cycle, new Race(cycle).State.First, cancellationToken);

    /// <summary>Returns one of the user's own trainings, under the same conditions.</summary>
    public async Task<ModelVersionSnapshot?> FindFirstAsync(
        Cycle cycle,
        int? training,
        CancellationToken cancellationToken
    )
    {
        if (
            training is not { } number
            || await FindAsync(new(cycle.Model, number)) is not { } first
            || !HasLabel(cycle, first)
            || (
                first.Lineage.Dataset is { } rows
                    ? await datasets.FindAsync(rows.Name, rows.Version, cancellationToken) is null
                    : first.Lineage is not { Bundle: not null, IsRule: false }
            )
        )
            return null;

        var version = first;
        for (var step = 0; version?.Lineage.Dataset is not null && step < MaxAncestors; step++)
        {
            if (await datasets.HasErasedRowsAsync(version, cancellationToken))
                return null;
            version = version.Lineage.Parent is { } parent ? await FindAsync(parent) : null;
        }

        return first;

        Task<ModelVersionSnapshot?> FindAsync(ModelVersionId id) =>
            grains.GetGrain<IModelGrain>(id.Name).GetVersionAsync(id.Version, cancellationToken);
    }

    // After a rollback, the user's latest training may be one for another label.
    private static bool HasLabel(Cycle cycle, ModelVersionSnapshot first) =>
        new LiveTask(first).Columns is not [.., var label] || label == cycle.Champion.Label;

    /// <summary>Returns a first version's predictions of some outcomes, by their positions; null if it cannot read them.</summary>
    /// <param name="batch">The outcomes as rows.</param>
    public async Task<Dictionary<int, PredictedValue>?> PredictAsync(
        ModelVersionSnapshot first,
        int[] sample,
        IReadOnlyList<OutcomeRow> outcomes,
        IReadOnlyList<DatasetColumn> schema,
        DatasetBatch batch,
        CancellationToken cancellationToken
    )
    {
        var own = sample.ToLookup(row => outcomes[row].Prediction.Version == first.Id.Version);
        var predictions = own[true].ToDictionary(row => row, row => outcomes[row].Prediction.Value);
        try
        {
            foreach (
                var (row, value) in await scoring.PredictAsync(
                    first,
                    schema,
                    batch,
                    [.. own[false]],
                    cancellationToken
                )
            )
                predictions[row] = value;
            return predictions;
        }
        catch (Exception error) when (error is InvalidInputException or NotFoundException)
        {
            // A version that cannot predict today's rows is no rival, and must not stop the collecting.
            return null;
        }
    }
}
