using System.Collections.Concurrent;
using OrleansMl.Core.Averaging;
using OrleansMl.Core.Operations;
using OrleansMl.Federated.Aggregation;
using OrleansMl.Federated.Core.Rounds;
using OrleansMl.Federated.Core.Rounds.Robust;
using OrleansMl.Federated.Rounds;
using OrleansMl.Federated.Submission;
using OrleansMl.Services.Operations;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Federated.Updates;

/// <summary>
/// Screens updates by loss: each is applied alone to the round's weights and evaluated on the job's central dataset (Fang et al. 2020, arXiv
/// 1911.11815, section 5). Costs one pass over the dataset per update, plus one per round and silo for the baseline. Thread-safe.
/// </summary>
internal sealed class UpdateValidation(
    RoundFiles files,
    StartModel models,
    RoundEvaluation evaluation
) : IDisposable, IDatabaseCache
{
    /// <summary>Capacity of the per-round baseline loss cache, which is cleared when full.</summary>
    private const int MaxEntries = 1_000;

    // Each evaluation occupies a thread. Leave one core for grain calls.
    private readonly SemaphoreSlim _turns = new(Math.Max(1, Environment.ProcessorCount - 1));
    private readonly ConcurrentDictionary<(string Job, int Round), double> _losses = new();

    /// <summary>Returns the ratio of the loss with the update to the loss without it, or NaN if undefined.</summary>
    /// <param name="form">The round that the update would count toward.</param>
    /// <param name="update">The update, with only finite values.</param>
    /// <exception cref="InvalidDataException">Applying the update produces a non-finite weight.</exception>
    public async Task<double> FindLossRatioAsync(
        RoundForm form,
        UpdateFile update,
        CancellationToken cancellationToken
    )
    {
        await _turns.WaitAsync(cancellationToken);
        try
        {
            using var folder = new RoundFolder();
            using var weights = await files.AcquireAsync(form.Plan.Base, cancellationToken);
            var round = (form.Plan.Job, form.Plan.Round);
            if (!_losses.TryGetValue(round, out var before))
            {
                before = await ScoreAsync(form, weights.Path, folder, cancellationToken);
                if (_losses.Count >= MaxEntries)
                    _losses.Clear();
                _losses[round] = before;
            }
            var changed = await DedicatedThread.RunAsync(
                () => Add(form, weights.Path, update, folder, cancellationToken),
                cancellationToken
            );
            return await ScoreAsync(form, changed, folder, cancellationToken) / before;
        }
        finally
        {
            _turns.Release();
        }
    }

    public void Dispose() => _turns.Dispose();

    /// <inheritdoc/>
    public void DropCached() => _losses.Clear();

    private async Task<double> ScoreAsync(
        RoundForm form,
        string weights,
        RoundFolder folder,
        CancellationToken cancellationToken
    )
    {
        var spec = form.Brief.Spec;
        var start = await models.FindAsync(
            spec.Model.Start,
            form.Brief.Template,
            cancellationToken
        );
        var model = folder.File("model.onnx");
        await models.WriteAsync(
            start,
            form.Brief.Template,
            weights,
            form.Layout,
            model,
            cancellationToken
        );
        return await evaluation.FindLossAsync(start, model, spec.Evaluation!, cancellationToken);
    }

    /// <summary>Applies one update to the round's weights, as the median of a single update.</summary>
    private static string Add(
        RoundForm form,
        string weights,
        UpdateFile update,
        RoundFolder folder,
        CancellationToken cancellationToken
    ) =>
        RoundCombiner
            .Combine(
                new RoundInput
                {
                    Base = weights,
                    Layout = form.Layout,
                    Updates = new OneUpdate(update, form.Layout.Elements),
                    Totals = new RoundTotals(
                        form.Plan.Round,
                        Updates: 1,
                        Population: 1,
                        A: 1,
                        B: 0
                    ),
                    Folder = folder.Path,
                },
                new FedAvg(1, maxExamples: 1),
                new Median(),
                noise: null,
                InlineWorkers.Instance,
                cancellationToken
            )
            .Base;

    private sealed class OneUpdate(UpdateFile file, long elements) : IUpdateWindows
    {
        public int Count => 1;

        public long Elements => elements;

        public void Read(int update, long offset, Span<float> into) => file.Read(0, offset, into);
    }
}
