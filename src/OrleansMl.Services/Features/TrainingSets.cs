using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Features;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training;
using OrleansMl.Core.Work;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Features;

/// <summary>Provides rows that are joined with features for training: the result of an earlier, equal join, else a new one.</summary>
public sealed class TrainingSets(
    IGrainFactory grains,
    TrainingSetWork work,
    IProjects projects,
    TimeProvider time
)
{
    /// <summary>Checks that the rows can be joined, and returns the lineage names of the dataset, the views and their tables.</summary>
    /// <exception cref="InvalidInputException">The rows cannot be joined.</exception>
    /// <exception cref="NotFoundException">The dataset or a view does not exist.</exception>
    public async Task<IReadOnlyList<string>> FindSourcesAsync(
        TrainingSetDocument document,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        projects.Require(document.Output, document.GetUses());

        var sources = await work.FindInputsAsync(document, cancellationToken);

        var output = await grains
            .GetGrain<IDatasetGrain>(document.Output)
            .GetVersionAsync(null, cancellationToken);
        if (output is not null && JoinedRows.SourceOf(output) is null)
            throw new InvalidInputException(
                $"The result of the feature join would overwrite the dataset '{document.Output}', which contains other data. The result's name is derived from the model's name. Choose another model name, or delete the existing dataset."
            );
        return sources;
    }

    /// <summary>Returns the dataset version with the joined rows, waiting for the join however long it takes.</summary>
    /// <param name="document">The join.</param>
    /// <param name="by">The submitter.</param>
    /// <param name="cancellationToken">Ends the wait; the join continues.</param>
    /// <exception cref="InvalidInputException">The rows cannot be joined.</exception>
    /// <exception cref="NotFoundException">The dataset or a view does not exist.</exception>
    public async Task<DatasetManifest> GetAsync(
        TrainingSetDocument document,
        string by,
        CancellationToken cancellationToken
    )
    {
        var sources = await FindSourcesAsync(document, cancellationToken);
        var text = Write(document);
        // Concurrent callers of the same join wait for the same work.
        var id =
            $"rows-{Derivations.HashOf([text, $"{TrainingSetWork.Version}", .. sources])[..24]}";

        id = projects.QualifyLike(document.Output, id);
        var first = await JoinAsync(id, text, by, isRetry: false, cancellationToken);
        // A stored join is reused only if it records which version brought each row.
        if (
            await FindResultAsync(first, cancellationToken) is
            { Shards: [{ SourceVersion: not null }, ..] } rows
        )
            return rows;

        // The result was deleted or is outdated, or the cause of the failure may be gone.
        if (first.Phase is WorkPhase.Succeeded)
            id = $"{id}-{Guid.NewGuid().ToString("N")[..8]}";
        var second = await JoinAsync(id, text, by, isRetry: true, cancellationToken);
        if (second.Phase is not WorkPhase.Succeeded)
            throw new InvalidInputException(
                $"The rows cannot be joined with their features: {second.Error ?? $"task '{id}' was cancelled."}"
            );
        return await FindResultAsync(second, cancellationToken)
            ?? throw new UnavailableException(
                $"The result of feature join task '{id}' was deleted; try again."
            );
    }

    private async Task<DatasetManifest?> FindResultAsync(
        WorkSnapshot join,
        CancellationToken cancellationToken
    )
    {
        if (join.Phase is not WorkPhase.Succeeded)
            return null;

        var set = JsonSerializer.Deserialize<TrainingSet>(join.Result!, ContractsJson.Options)!;
        return await grains
            .GetGrain<IDatasetGrain>(set.Dataset.Name)
            .GetVersionAsync(set.Dataset.Version, cancellationToken);
    }

    private async Task<WorkSnapshot> JoinAsync(
        string id,
        string text,
        string by,
        bool isRetry,
        CancellationToken cancellationToken
    )
    {
        var grain = grains.GetGrain<IWorkGrain>(id);
        var state = await grain.SubmitAsync(
            new WorkSpec
            {
                Kind = TrainingSetWork.Kind,
                Document = text,
                SubmittedBy = by,
                Again = isRetry,
            },
            cancellationToken
        );
        if (state.Phase is WorkPhase.Failed or WorkPhase.Cancelled && isRetry)
            state = await grain.ResumeAsync(cancellationToken);

        while (!WorkStateMachine.HasEnded(state.Phase))
        {
            var seen = state.Revision;
            state = await GrainRetry.CallAsync(
                () => grain.WaitAsync(seen, cancellationToken),
                time,
                cancellationToken
            ) ?? throw new UnavailableException($"Task '{id}' was deleted; try again.");
        }
        return state;
    }

    /// <summary>Serializes the document, omitting unset keys.</summary>
    private static string Write(TrainingSetDocument document) =>
        JsonSerializer.Serialize(
            new Dictionary<string, object?>
            {
                ["dataset"] = $"{document.Dataset}",
                ["time"] = document.Time,
                ["output"] = document.Output,
                ["features"] = document.Features.Select(ask =>
                    new Dictionary<string, object?>
                    {
                        ["view"] = ask.View,
                        ["columns"] = ask.Columns.Count > 0 ? ask.Columns : null,
                        ["keys"] = ask.Keys.Count > 0 ? ask.Keys : null,
                        ["prefix"] = ask.Prefix.Length > 0 ? ask.Prefix : null,
                    }
                        .Where(key => key.Value is not null)
                        .ToDictionary()
                ),
            }
                .Where(key => key.Value is not null)
                .ToDictionary()
        );
}
