using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Rounds;
using OrleansMl.Core.Federated.Rounds.Robust;
using OrleansMl.Core.Numerics;
using OrleansMl.Services.Federated.Aggregation;
using OrleansMl.Services.Federated.Updates;
using OrleansMl.Services.Operations;
using OrleansMl.Updates.Noise;

namespace OrleansMl.Services.Federated.Rounds;

/// <summary>Computes a round's next weights from its leaves' sums and stores the resulting files.</summary>
internal sealed class RoundFinalizer(
    RoundFiles files,
    IUpdateLedger ledger,
    RoundModels models,
    CustomStrategies custom
)
{
    /// <summary>Aggregates the round. Repeating it yields the same hashes.</summary>
    /// <exception cref="InvalidDataException">The step produced non-finite weights, or a file is invalid.</exception>
    /// <exception cref="InvalidOperationException">The rule needs more updates than there are.</exception>
    public async Task<CombinedRound> CombineAsync(
        CombineRound ask,
        CancellationToken cancellationToken
    )
    {
        var round = ask.Round;
        var form = new RoundForm(
            new RoundBrief
            {
                Plan = round,
                Spec = ask.Spec,
                Oldest = round.Round,
            }
        );
        if (ask.Made is { } newest)
            return await ReleaseAsync(newest, ask, form, cancellationToken);
        // Check privacy first, so that weights exceeding the budget are never computed.
        var privacy = RoundPrivacy.Of(ask);
        using var folder = new RoundFolder();
        var made = await StepAsync(ask, form, privacy, folder, cancellationToken);
        var updates = ask.Leaves.Sum(static leaf => leaf.Updates);
        var result = new CombinedRound
        {
            Updates = updates,
            Base = (await files.PutAsync(made.Base, cancellationToken)).Id,
            ServerState = made.State is null
                ? null
                : (await files.PutAsync(made.State, cancellationToken)).Id,
            UpdateNorm = made.UpdateNorm,
            ClipNorm =
                privacy?.NextClip(LeafTotals.CountWhole(ask.Leaves), updates) ?? round.ClipNorm,
            // Exact means would leak what the noise protects.
            DeviceMetrics = privacy is { IsCentral: true }
                ? new Dictionary<string, double>()
                : await MetricsAsync(ask, cancellationToken),
            Privacy = privacy?.Spent,
        };
        return ask.Register || ask.Evaluate
            ? await models.AddAsync(result, ask, form, made.Base, folder, cancellationToken)
            : result;
    }

    /// <summary>Builds model files from existing weights, keeping their scores.</summary>
    private async Task<CombinedRound> ReleaseAsync(
        CombinedRound made,
        CombineRound ask,
        RoundForm form,
        CancellationToken cancellationToken
    )
    {
        using var folder = new RoundFolder();
        using var weights = await files.AcquireAsync(made.Base, cancellationToken);
        var result = await models.AddAsync(
            made,
            ask,
            form,
            weights.Path,
            folder,
            cancellationToken
        );
        return result with { Evaluations = made.Evaluations };
    }

    /// <summary>Returns the device-reported metrics, plus the median update norm if the next round screens for outliers.</summary>
    private async Task<IReadOnlyDictionary<string, double>> MetricsAsync(
        CombineRound ask,
        CancellationToken cancellationToken
    )
    {
        var means = LeafTotals.Means(ask.Leaves);
        if (ask.Spec.Screening.OutlierFactor <= 0)
            return means;
        var norms = new List<double>();
        foreach (var leaf in ask.Leaves)
        await foreach (
            var row in ledger.ReadAsync(
                ask.Round.Job,
                ask.Round.Round,
                leaf.Leaf,
                withData: false,
                cancellationToken
            )
        )
            norms.Add(row.Facts.Norm);
        return new Dictionary<string, double>(means)
        {
            [LeafTotals.MedianNorm] = OrderStatistics.Median(norms),
        };
    }

    private async Task<CombinedWeights> StepAsync(
        CombineRound ask,
        RoundForm form,
        RoundPrivacy? privacy,
        RoundFolder folder,
        CancellationToken cancellationToken
    )
    {
        var round = ask.Round;
        // Dispose in reverse order, so that each file closes before its lease ends.
        var held = new Stack<IDisposable>();
        try
        {
            var sums = new List<PartialSum>();
            foreach (var leaf in ask.Leaves)
                if (leaf.Sum is { } sum)
                    sums.Add(Hold(PartialSum.Open(await PathAsync(sum))));
            var totals = LeafTotals.Totals(round.Round, ask.Population, ask.Leaves);
            var input = new RoundInput
            {
                Base = await PathAsync(round.Base),
                Layout = form.Layout,
                Sums = sums,
                ScaleBits = round.ScaleBits,
                Updates = form.OneByOne
                    ? Hold(await RoundUpdates.OpenAsync(form, ledger, files, cancellationToken))
                    : null,
                State = ask.ServerState is { } state ? await PathAsync(state) : null,
                Totals = privacy is null ? totals : totals with { A = privacy.Denominator },
                Shares = form.SeesClusters ? LeafTotals.Shares(ask.Leaves, form.Clusters) : [],
                Folder = folder.Path,
                Statistics = ask.Statistics,
                IsNoisy = privacy is not null,
            };
            return await DedicatedThread.RunAsync(
                () => Combine(input, form, privacy?.Noise(form.Layout.Elements), cancellationToken),
                cancellationToken
            );
        }
        finally
        {
            while (held.TryPop(out var next))
                next.Dispose();
        }

        T Hold<T>(T thing)
            where T : IDisposable
        {
            held.Push(thing);
            return thing;
        }

        async Task<string> PathAsync(ArtifactId id) =>
            Hold(await files.AcquireAsync(id, cancellationToken)).Path;
    }

    private CombinedWeights Combine(
        RoundInput input,
        RoundForm form,
        ISumNoise? noise,
        CancellationToken cancellationToken
    )
    {
        using var workers =
            form.Layout.Elements < FoldingService.LeastElements
                ? null
                : new RoundWorkers(Environment.ProcessorCount, "round");
        return RoundCombiner.Combine(
            input,
            custom.Create(form.Brief.Spec, form.Layout) ?? form.Strategy,
            RobustRules.Create(form.Brief.Spec.Aggregation),
            noise,
            (IWorkers?)workers ?? InlineWorkers.Instance,
            cancellationToken
        );
    }
}
