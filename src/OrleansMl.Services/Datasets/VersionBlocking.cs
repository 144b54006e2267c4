using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Operations;
using OrleansMl.Services.Validation;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Datasets;

/// <summary>
/// Blocks and unblocks versions so that the newest version holds the rows of every unblocked import once, and none of a blocked one. Where no
/// existing version does, a new one is committed atomically with the verdicts. Repeating a call changes no rows.
/// </summary>
public sealed class VersionBlocking(
    IGrainFactory grains,
    DatasetRevisions revisions,
    DataValidation validation,
    TimeProvider time
)
{
    private const int MaxAttempts = 10;

    /// <summary>Stores verdicts, oldest version first, and returns the dataset with a note on what happened to its rows.</summary>
    /// <exception cref="ConflictException">The rows cannot be combined; nothing was changed.</exception>
    public async Task<DatasetSnapshot> ApplyAsync(
        string name,
        IReadOnlyList<DatasetVerdict> verdicts,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(verdicts);
        var grain = grains.GetGrain<IDatasetGrain>(name);
        var initial = await GetAsync();
        var dataset = initial;
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            var plan = new BlockingPlan(grain, revisions, validation, dataset, initial.Verdicts);
            await plan.CreateAsync(verdicts, cancellationToken);

            var planned = dataset;
            try
            {
                if (plan.NeedsVersion)
                {
                    await revisions.CommitAsync(
                        name,
                        dataset.Latest,
                        plan.Shards,
                        plan.Source,
                        verdicts,
                        cancellationToken
                    );
                    return Describe(await GetAsync(), plan);
                }
                foreach (var verdict in verdicts)
                    dataset = await GrainRetry.CallAsync(
                        () => grain.JudgeAsync(verdict, cancellationToken),
                        time,
                        cancellationToken
                    );
            }
            catch (ConflictException)
            {
                dataset = await GetAsync();
                if (dataset.LatestVersion == planned.LatestVersion)
                    throw;
                continue;
            }

            // An import that was committed in between may lack the rows, or contain blocked ones.
            if (dataset.Versions.SequenceEqual(planned.Versions))
                return Describe(dataset, plan);
        }
        throw new ConflictException(
            $"All {MaxAttempts} attempts failed because other requests kept adding versions to dataset '{name}'. Repeat the command."
        );

        async Task<DatasetSnapshot> GetAsync() =>
            await GrainRetry.CallAsync(
                () => grain.GetAsync(cancellationToken),
                time,
                cancellationToken
            ) ?? throw new NotFoundException($"Dataset '{name}' was not found.");
    }

    private static DatasetSnapshot Describe(DatasetSnapshot dataset, BlockingPlan plan)
    {
        var state = dataset.Latest is { } latest
            ? $"The newest version is {latest.Id}, with {Plurals.Count(latest.Rows, "row")}."
            : "All versions are blocked.";
        return dataset with { Note = string.Join(' ', plan.Notes.Append(state)) };
    }
}
