using System.Globalization;
using System.Net;
using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansMl.Client.Serving;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Effects;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using static System.FormattableString;

namespace OrleansMl.Client.Typed.Lifecycle;

/// <summary>
/// Imports rows, trains a model on them, and has its version promoted. The IDs of the import and the run are hashes of their content, so
/// concurrent callers share them, and a caller that was killed continues where it stopped.
/// </summary>
internal sealed class ModelTraining(IClusterCalls cluster, TrainingRequest request)
{
    private const int MaxModelLengthInId = 48;

    private readonly List<string> _notes = [];
    private readonly Dictionary<string, DatasetVersionId> _imported = [];

    /// <param name="prepare">Runs once the model exists, before its new version goes live.</param>
    public async Task<TrainingResult> RunAsync(
        IAsyncEnumerable<ReadOnlyMemory<byte>> rows,
        Func<Task> prepare,
        CancellationToken cancellationToken
    )
    {
        // Wrong options must fail before the query runs.
        var document = WriteDocument(request.Dataset);
        await using var spool = new RowSpool();
        await spool.AddAsync(rows, cancellationToken);
        if (spool.IsEmpty)
            throw new OrleansMlException(
                HttpStatusCode.BadRequest,
                OrleansMlErrorCodes.InvalidInput,
                $"The model '{request.Model}' cannot be trained: expected rows, but the collection or query has none."
            );

        var (run, wasLive) = await FindOrTrainAsync(spool, document, cancellationToken);
        await prepare();

        // From here on the call is not cancelled, because the caller could not know whether the version went live.
        cancellationToken.ThrowIfCancellationRequested();
        var promotion = await DecideAsync(run, checkOnly: false, CancellationToken.None);
        var outcome = promotion.State switch
        {
            RunPromotionStates.Promoted when wasLive => TrainingOutcome.Unchanged,
            RunPromotionStates.Promoted or RunPromotionStates.Replaced => TrainingOutcome.Promoted,
            RunPromotionStates.Rejected => TrainingOutcome.Rejected,
            _ => TrainingOutcome.Pending,
        };
        return await DescribeAsync(run, outcome, promotion);
    }

    private static string Explain(TrainingOutcome outcome, int version, string reason) =>
        outcome switch
        {
            TrainingOutcome.Promoted => Invariant($"Version {version} went live: {reason}."),
            TrainingOutcome.Unchanged => Invariant(
                $"Nothing was trained, because version {version} has the same rows and options."
            ),
            TrainingOutcome.Rejected => Invariant(
                $"Version {version} was rejected: {reason}. The option {nameof(TrainingRequest.AlwaysPromote)} skips the comparison."
            ),
            _ => Invariant($"Version {version} is not served yet: {reason}."),
        };

    private string WriteDocument(string dataset) =>
        $"{request.Document(dataset).TrimEnd()}\nrow_class: \"{request.RowClass}\"\n";

    /// <summary>Goes through the IDs of these rows and options, past those whose results were deleted or replaced, or whose feature views have changed.</summary>
    private async Task<(TrainingRunSnapshot Run, bool WasLive)> FindOrTrainAsync(
        RowSpool spool,
        string document,
        CancellationToken cancellationToken
    )
    {
        var options = JsonSerializer.Serialize(request.Import, ContractsJson.Options);
        var prefix = request.Model[..Math.Min(request.Model.Length, MaxModelLengthInId)];
        var replaced = 0;
        var unusable = 0;
        var outdated = 0;
        while (true)
        {
            var id =
                $"{prefix}-{Fingerprints.Of(spool.Hash, options, document, Format(replaced + unusable + outdated))}";
            var earlier = await cluster.FindRunAsync(
                request.IsSearch ? SharedSearches.FinalRunOf(id) : id,
                cancellationToken
            );
            if (
                earlier is not null
                && await JoinedViews.HaveChangedAsync(cluster, earlier, document, cancellationToken)
            )
            {
                outdated++;
                continue;
            }

            var dataset = earlier?.Spec.Dataset
                ?? await ImportAsync(
                    id,
                    spool,
                    Fingerprints.Of(spool.Hash, options, Format(replaced)),
                    cancellationToken
                );
            TrainingRunSnapshot? run = null;
            try
            {
                run = await TrainAsync(id, earlier, WriteDocument($"{dataset}"), cancellationToken);
                if (earlier?.Phase is not TrainingRunPhase.Succeeded)
                    return (run, false);

                var check = await DecideAsync(run, checkOnly: true, cancellationToken);
                if (check.State is not RunPromotionStates.Replaced)
                    return (run, check.State is RunPromotionStates.Promoted);
                replaced++;
            }
            catch (OrleansMlException error)
                when (SharedImports.IsUnusable(error)
                    && unusable < SharedImports.MaxUnusableIds
                    && (
                        run is null
                        || (earlier is not null && error.Code is OrleansMlErrorCodes.NotFound)
                    )
                )
            {
                // The run is in the trash or cannot be resumed, or its version was deleted.
                unusable++;
            }
        }
    }

    private static string Format(int number) => number.ToString(CultureInfo.InvariantCulture);

    private async Task<DatasetVersionId> ImportAsync(
        string run,
        RowSpool spool,
        string hash,
        CancellationToken cancellationToken
    )
    {
        if (_imported.TryGetValue(hash, out var known))
            return known;

        if (request.BeforeRun is not null)
            await request.BeforeRun(run, cancellationToken);
        var data = await cluster.ImportOnceAsync(
            request.Dataset,
            spool,
            request.Import,
            hash,
            cancellationToken
        );
        _notes.AddRange(data.Reading);
        return _imported[hash] = data.Id;
    }

    private async Task<TrainingRunSnapshot> TrainAsync(
        string id,
        TrainingRunSnapshot? earlier,
        string document,
        CancellationToken cancellationToken
    )
    {
        var run = earlier switch
        {
            null when request.IsSearch => await SearchAsync(id, document, cancellationToken),
            null => await cluster.StartOrJoinAsync(
                id,
                () => cluster.SubmitAsync(id, document, cancellationToken),
                cancellationToken
            ),
            { Phase: TrainingRunPhase.Failed or TrainingRunPhase.Cancelled } =>
                await cluster.StartOrJoinAsync(
                    earlier.Id.Value,
                    () => cluster.ResumeAsync(earlier.Id.Value, cancellationToken),
                    cancellationToken
                ),
            _ => earlier,
        };
        if (run.EndedAt is null)
            run = await cluster.WaitAsync(run.Id.Value, cancellationToken);

        return run.Phase is TrainingRunPhase.Succeeded
            ? run
            : throw new OrleansMlException(
                HttpStatusCode.OK,
                OrleansMlErrorCodes.TaskFailed,
                $"The run '{run.Id}' of the model '{request.Model}' ended as {run.Phase}. {run.Error}".TrimEnd()
            );
    }

    private async Task<TrainingRunSnapshot> SearchAsync(
        string id,
        string document,
        CancellationToken cancellationToken
    )
    {
        var search = await cluster.SearchAsync(id, document, cancellationToken);
        _notes.AddRange(search.Notes);
        return await cluster.WaitAsync(search.Run!, cancellationToken) with
        {
            Warnings = search.Warnings,
        };
    }

    private async Task<RunPromotion> DecideAsync(
        TrainingRunSnapshot run,
        bool checkOnly,
        CancellationToken cancellationToken
    )
    {
        RunPromotion promotion;
        do
        {
            cancellationToken.ThrowIfCancellationRequested();
            promotion = await cluster.PromoteAsync(
                run.Id.Value,
                checkOnly,
                request.AlwaysPromote,
                cancellationToken
            );
        } while (promotion.State is RunPromotionStates.Running);
        return promotion;
    }

    private async Task<TrainingResult> DescribeAsync(
        TrainingRunSnapshot run,
        TrainingOutcome outcome,
        RunPromotion promotion
    )
    {
        var version = run.Version!.Value.Version;
        var isPromoted = outcome is TrainingOutcome.Promoted or TrainingOutcome.Unchanged;
        var isChallenger = request.ChallengesRule && outcome is TrainingOutcome.Rejected;
        var reason = Explain(
            isChallenger ? TrainingOutcome.Pending : outcome,
            version,
            promotion.Reason.TrimEnd('.')
        );
        var effects = promotion.Effects ?? [];
        List<string> warnings =
        [
            .. run.Warnings?.Select(OptionMessages.Describe) ?? [],
            .. promotion.Warnings ?? [],
            .. effects
                .Where(effect => effect.Outcome != ChangeOutcomes.Follows)
                .Select(effect => $"{effect}"),
        ];

        var served = isChallenger ? null : await FindServedAsync(warnings);
        if (served is not null && served != version)
            reason += Invariant($" Version {served} serves the predictions.");
        if (!(isPromoted || isChallenger) || served < version)
            warnings.Add(reason);

        return new()
        {
            Run = run.Promotion is { Previous: not null } held
                ? run with
                {
                    Promotion = held with { Promoted = isPromoted, Reason = promotion.Reason },
                }
                : run,
            Outcome = outcome,
            Reason = reason,
            ServedVersion = served,
            Effects = effects,
            Notes = [.. _notes.Union(run.Notes).Union(warnings)],
            Warnings = warnings,
        };
    }

    private async Task<int?> FindServedAsync(List<string> warnings)
    {
        var selector = new VersionSelector(
            cluster,
            request.Model,
            request.RowClass,
            InferenceCallOptions.Default,
            NullLogger.Instance
        );
        try
        {
            return (await selector.SelectAsync(Check, CancellationToken.None)).Binding;
        }
        catch (InvalidInputException error)
        {
            warnings.Add(
                $"Predictions will fail, because no approved version fits the class. {error.Message}"
            );
            return null;
        }

        int Check(Contracts.Serving.ModelDescription model)
        {
            request.Check(model);
            return model.Version;
        }
    }
}
