using System.Collections.Concurrent;
using OrleansMl.Core.Federated.Rounds;
using OrleansMl.Core.Federated.Rounds.Robust;
using OrleansMl.Core.Federated.Rounds.Strategies;
using OrleansMl.Services.Federated.Aggregation;
using OrleansMl.Services.Federated.Rounds;
using OrleansMl.Services.Federated.Submission;
using OrleansMl.Services.Operations;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Services.Federated.Updates;

/// <summary>
/// Tries updates out before they count: each is added alone to the round's weights, which are then scored on the job's central dataset
/// (Fang et al. 2020, arXiv 1911.11815, section 5, rejects by loss so). Costs a pass over the dataset for an update, and one a round and silo
/// for the weights as they were. Thread-safe.
/// </summary>
internal sealed class UpdateValidation(
    RoundFiles files,
    StartModel models,
    RoundEvaluation evaluation
) : IDisposable
{
    /// <summary>Rounds whose loss is known; when there are so many, all are forgotten.</summary>
    private const int MostKept = 1_000;

    // Each takes a thread; a core stays for the silo's calls.
    private readonly SemaphoreSlim _turns = new(Math.Max(1, Environment.ProcessorCount - 1));
    private readonly ConcurrentDictionary<(string Job, int Round), double> _losses = new();

    /// <summary>By what an update multiplies the loss; not a number when nothing can be said.</summary>
    /// <param name="form">The round in which it would count.</param>
    /// <param name="update">The update, all finite.</param>
    /// <exception cref="InvalidDataException">With the update a weight is no finite number.</exception>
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
                if (_losses.Count >= MostKept)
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

    private async Task<double> ScoreAsync(
        RoundForm form,
        string weights,
        RoundFolder folder,
        CancellationToken cancellationToken
    )
    {
        var spec = form.Brief.Spec;
        var start = await models.FindAsync(
            spec.Model.Start!.Value,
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

    /// <summary>The round's weights with one update added: the median of one is itself.</summary>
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
                new FedAvg(1, mostExamples: 1),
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
