using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Forecasts;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Services.Serving.Tasks;

namespace OrleansMl.Services.Serving.Forecasts;

/// <summary>
/// Chooses the newest dataset version that continues a forecast's training data. The choice depends only on the stored versions, so all
/// silos agree without storing it.
/// </summary>
internal sealed class HistoryChooser(
    ForecastPlan plan,
    DatasetVersionId trainedOn,
    IDatasetGrain dataset,
    SeriesFiles files
)
{
    /// <summary>A rolling window that has left the training data behind is checked against a chain of this many predecessors.</summary>
    private const int MaxPredecessors = 4;

    /// <summary>Returns the history that the forecast reads if a candidate is the dataset's latest version.</summary>
    /// <exception cref="InvalidInputException">The candidate cannot be read, and the training data is gone.</exception>
    public async Task<ChosenHistory> ChooseAsync(
        HistoryCandidate latest,
        CancellationToken cancellationToken
    )
    {
        if (latest.Extends(trainedOn.Version) && files.FindMissingColumn(latest) is null)
            return await ReadWithNotesAsync(latest, cancellationToken);

        var versions = await ListVersionsAsync(cancellationToken);
        var trained = await FindAsync(trainedOn.Version, cancellationToken);
        if (trained is null || trained.Extends(latest.Id.Version))
            return await ReadWithNotesAsync(latest, cancellationToken) with { Versions = versions };

        var reference = await ReadAsync(trained, cancellationToken) with { Versions = versions };
        var (chosen, reason) = await SearchAsync(
            latest,
            reference,
            MaxPredecessors,
            cancellationToken
        );
        var table = chosen.Source.Extends(trainedOn.Version)
            ? chosen.Table
            : await DedicatedThread.RunAsync(
                () => new HistoryComparison(plan, reference.Table, chosen.Table).Complete(),
                cancellationToken
            );
        table = await AddNotesAsync(
            chosen with
            {
                Table = table,
            },
            reference.Table,
            cancellationToken
        );
        if (reason is not null)
            table = table.With([
                new(
                    Key: null,
                    $"The forecast keeps reading {chosen.Source.Name}, because {latest.Name} does not continue that history: {reason}. Import the right rows, or retrain the model on the new ones."
                ),
            ]);
        return new(chosen.Source, table) { Trained = trained, Versions = versions };
    }

    /// <summary>Returns whether no deletion, block or erasure has affected a choice.</summary>
    public async Task<bool> IsCurrentAsync(
        ChosenHistory history,
        CancellationToken cancellationToken
    )
    {
        if (history.Versions is not { } versions)
            return true;

        foreach (var read in new[] { history.Source, history.Trained }.OfType<HistoryCandidate>())
        {
            if (!read.Matches(await dataset.GetVersionAsync(read.Id.Version, cancellationToken)))
                return false;
        }
        return versions.SequenceEqual(await ListVersionsAsync(cancellationToken));
    }

    /// <summary>Returns the newest unblocked version before a candidate; null if there is none.</summary>
    public async Task<HistoryCandidate?> FindPreviousAsync(
        HistoryCandidate candidate,
        CancellationToken cancellationToken
    ) =>
        await FindAsync(
            (await ListVersionsAsync(cancellationToken)).LastOrDefault(version =>
                version < candidate.Id.Version
            ),
            cancellationToken
        );

    /// <summary>Goes back from a candidate to the first version that fits, and returns it with the reason why the candidate does not.</summary>
    private async Task<(ChosenHistory Chosen, string? Reason)> SearchAsync(
        HistoryCandidate? candidate,
        ChosenHistory trained,
        int predecessors,
        CancellationToken cancellationToken
    )
    {
        string? reason = null;
        for (
            ;
            candidate is not null && candidate.Id != trainedOn;
            candidate = await FindReplacedAsync(candidate)
        )
        {
            if (FindUnreadable(candidate) is { } problem)
            {
                reason ??= problem;
                continue;
            }

            var history = await ReadAsync(candidate, cancellationToken);
            if (candidate.Extends(trainedOn.Version))
                return (history, reason);

            var (overlaps, contradiction) = await CompareAsync(trained, history, cancellationToken);
            if (!overlaps && predecessors > 0)
            {
                var (earlier, _) = await SearchAsync(
                    await FindReplacedAsync(candidate),
                    trained,
                    predecessors - 1,
                    cancellationToken
                );
                contradiction = (
                    await CompareAsync(earlier, history, cancellationToken)
                ).Contradiction;
                contradiction ??= await FindImplausibleAsync(trained, history, cancellationToken);
                return (contradiction is null ? history : earlier, reason ?? contradiction);
            }

            contradiction ??= await FindImplausibleAsync(trained, history, cancellationToken);
            if (contradiction is null)
                return (history, reason);

            reason ??= contradiction;
        }
        return (trained, reason);

        Task<HistoryCandidate?> FindReplacedAsync(HistoryCandidate later)
        {
            var before = later.Extends(trainedOn.Version) ? later.Id.Version : later.Root;
            return FindAsync(
                trained.Versions!.LastOrDefault(version =>
                    version < before && version > trainedOn.Version
                ),
                cancellationToken
            );
        }
    }

    private string? FindUnreadable(HistoryCandidate candidate)
    {
        if (files.FindMissingColumn(candidate) is { } column)
            return $"it lacks the column '{column}', or has it with another type";
        return candidate.Shards.Sum(shard => shard.Rows) > SeriesTable.MaxSteps
            ? $"it has more than {SeriesTable.MaxSteps:N0} rows"
            : null;
    }

    private Task<(bool Overlaps, string? Contradiction)> CompareAsync(
        ChosenHistory earlier,
        ChosenHistory later,
        CancellationToken cancellationToken
    ) =>
        DedicatedThread.RunAsync(
            () =>
            {
                var comparison = new HistoryComparison(plan, earlier.Table, later.Table);
                return (comparison.Overlaps, comparison.FindContradiction());
            },
            cancellationToken
        );

    private async Task<ChosenHistory> ReadAsync(
        HistoryCandidate candidate,
        CancellationToken cancellationToken
    )
    {
        var reader = await files.ReadAsync(candidate, trainedOn.Version, cancellationToken);
        return new(
            candidate,
            await DedicatedThread.RunAsync(() => reader.ToTable(plan.Grid!), cancellationToken)
        );
    }

    private async Task<ChosenHistory> ReadWithNotesAsync(
        HistoryCandidate candidate,
        CancellationToken cancellationToken
    )
    {
        var history = await ReadAsync(candidate, cancellationToken);
        return history with
        {
            Table = await AddNotesAsync(history, trained: null, cancellationToken),
        };
    }

    private Task<SeriesTable> AddNotesAsync(
        ChosenHistory history,
        SeriesTable? trained,
        CancellationToken cancellationToken
    ) =>
        history.Source.Id == trainedOn
            ? Task.FromResult(history.Table)
            : DedicatedThread.RunAsync(
                () =>
                    history.Table.With(new RecentValues(plan, history.Table, trained).FindNotes()),
                cancellationToken
            );

    /// <summary>Returns a clause that names a replacement's implausible values; null if most series have none.</summary>
    private async Task<string?> FindImplausibleAsync(
        ChosenHistory trained,
        ChosenHistory replacement,
        CancellationToken cancellationToken
    )
    {
        var source = replacement.Source;
        var root = source.Root;
        var reason = await CheckAsync(replacement);
        if (reason is null || root == source.Id.Version)
            return reason;

        // Appended values only get a note, so that they do not discard the sound import before them.
        var imported = source with { AddedIn = root };
        return await CheckAsync(await ReadAsync(imported, cancellationToken)) is null
            ? null
            : reason;

        Task<string?> CheckAsync(ChosenHistory history) =>
            DedicatedThread.RunAsync(
                () => new RecentValues(plan, history.Table, trained.Table).FindContradiction(),
                cancellationToken
            );
    }

    private async Task<HistoryCandidate?> FindAsync(
        int version,
        CancellationToken cancellationToken
    ) =>
        await dataset.GetVersionAsync(version, cancellationToken) is { } manifest
            ? HistoryCandidate.Of(manifest)
            : null;

    private async Task<IReadOnlyList<int>> ListVersionsAsync(CancellationToken cancellationToken) =>
        await dataset.GetAsync(cancellationToken) is { } snapshot
            ?
            [
                .. snapshot.Versions.Except(
                    snapshot
                        .Verdicts.Where(verdict => verdict.IsBlocked)
                        .Select(verdict => verdict.Version)
                ),
            ]
            : [];
}
