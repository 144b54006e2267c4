using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Federated.Aggregation;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Rounds;
using OrleansMl.Federated.Core.Rounds.Robust;
using OrleansMl.Federated.Core.Rounds.SecondOrder;
using OrleansMl.Federated.Updates;
using OrleansMl.Updates.Noise;

namespace OrleansMl.Federated.Rounds;

/// <summary>Computes a round's next weights from its leaves' sums and stores the resulting files.</summary>
internal sealed class RoundFinalizer(
    RoundFiles files,
    IUpdateLedger ledger,
    RoundModels models,
    CustomStrategies custom,
    RoundMeasurement measurement
)
{
    /// <summary>Aggregates the round. Repeating it yields the same hashes.</summary>
    /// <exception cref="InvalidDataException">The step produced non-finite weights, or a file is invalid.</exception>
    /// <exception cref="InvalidOperationException">The rule needs more updates than there are.</exception>
    public async Task<CombinedRound> CombineAsync(
        CombineRound request,
        CancellationToken cancellationToken
    )
    {
        var round = request.Round;
        var form = new RoundForm(
            new RoundBrief
            {
                // A version has the model's tensors, whatever the round's updates hold.
                Plan = round with { Plan = round.Plan with { Measure = null } },
                Spec = request.Spec,
                Oldest = round.Round,
            }
        );
        if (request.Made is { } newest)
            return await ReleaseAsync(newest, request, form, cancellationToken);
        // Check privacy first, so that weights exceeding the budget are never computed.
        var privacy = RoundPrivacy.Of(request);
        if (round.Plan.Measure is not null)
        {
            var measured = await measurement.ComputeAsync(request, privacy, cancellationToken);
            return request.Register
                ? await ReleaseAsync(measured, request, form, cancellationToken)
                : measured;
        }

        using var folder = new RoundFolder();
        var made = await StepAsync(request, form, privacy, folder, cancellationToken);
        var updates = request.Leaves.Sum(static leaf => leaf.Updates);
        var result = new CombinedRound
        {
            Updates = updates,
            Base = (await files.PutAsync(made.Base, cancellationToken)).Id,
            ServerState = made.State is null
                ? null
                : (await files.PutAsync(made.State, cancellationToken)).Id,
            UpdateNorm = made.UpdateNorm,
            ClipNorm = privacy?.NextClip(LeafTotals.CountUnclipped(request.Leaves), updates)
                ?? round.ClipNorm,
            // Exact means would leak what the noise protects.
            DeviceMetrics = privacy is { IsCentral: true }
                ? new Dictionary<string, double>()
                : await MetricsAsync(request, cancellationToken),
            Privacy = privacy?.Spent,
            Notes =
                privacy is not { IsCentral: true }
                && LeafTotals.FindNotes(request.Spec, request.Leaves).ToList() is [_, ..] notes
                    ? notes
                    : null,
        };
        return request.Register || request.Evaluate
            ? await models.AddAsync(result, request, form, made.Base, folder, cancellationToken)
            : result;
    }

    /// <summary>Builds model files from existing weights, keeping their scores.</summary>
    private async Task<CombinedRound> ReleaseAsync(
        CombinedRound made,
        CombineRound request,
        RoundForm form,
        CancellationToken cancellationToken
    )
    {
        using var folder = new RoundFolder();
        using var weights = await files.AcquireAsync(made.Base, cancellationToken);
        var result = await models.AddAsync(
            made,
            request,
            form,
            weights.Path,
            folder,
            cancellationToken
        );
        return result with { Evaluations = made.Evaluations };
    }

    /// <summary>Returns the device-reported metrics, plus the median update norm if the next round screens for outliers.</summary>
    private async Task<IReadOnlyDictionary<string, double>> MetricsAsync(
        CombineRound request,
        CancellationToken cancellationToken
    )
    {
        var means = LeafTotals.Means(request.Leaves);
        if (request.Spec.Screening.OutlierFactor <= 0)
            return means;
        var norms = new List<double>();
        foreach (var leaf in request.Leaves)
        await foreach (
            var row in ledger.ReadAsync(
                request.Round.Job,
                request.Round.Round,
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
        CombineRound request,
        RoundForm form,
        RoundPrivacy? privacy,
        RoundFolder folder,
        CancellationToken cancellationToken
    )
    {
        var round = request.Round;
        // Dispose in reverse order, so that each file closes before its lease ends.
        var held = new Stack<IDisposable>();
        try
        {
            var sums = new List<PartialSum>();
            foreach (var leaf in request.Leaves)
                if (leaf.Sum is { } sum)
                    sums.Add(Hold(PartialSum.Open(await PathAsync(sum))));
            var totals = LeafTotals.Totals(round.Round, request.Population, request.Leaves) with
            {
                Step = request.Step,
                IsLast = request.Step == request.Spec.Stop.Rounds,
            };
            var template = form.Strategy is Newton ? await PathAsync(request.Template!.Onnx) : null;
            var input = new RoundInput
            {
                Base = await PathAsync(round.Base),
                Layout = form.Layout,
                Sums = sums,
                ScaleBits = round.ScaleBits,
                Updates = form.OneByOne
                    ? Hold(await RoundUpdates.OpenAsync(form, ledger, files, cancellationToken))
                    : null,
                State = request.ServerState is { } state ? await PathAsync(state) : null,
                Totals = privacy is null ? totals : totals with { A = privacy.Denominator },
                Shares = form.SeesClusters ? LeafTotals.Shares(request.Leaves, form.Clusters) : [],
                Folder = folder.Path,
                Statistics = request.Statistics,
                IsNoisy = privacy is not null,
                Correlated = privacy?.Correlated(form.Layout.Elements),
            };
            return await DedicatedThread.RunAsync(
                () =>
                    Combine(
                        input,
                        form,
                        StrategyOf(request, form, template),
                        privacy?.Noise(form.Layout.Elements),
                        cancellationToken
                    ),
                cancellationToken
            );
        }
        finally
        {
            while (held.TryPop(out var next))
                next.Dispose();
        }

        T Hold<T>(T resource)
            where T : IDisposable
        {
            held.Push(resource);
            return resource;
        }

        async Task<string> PathAsync(ArtifactId id) =>
            Hold(await files.AcquireAsync(id, cancellationToken)).Path;
    }

    /// <param name="template">The path of the model file, if the strategy needs the model's plan.</param>
    private IServerStrategy StrategyOf(CombineRound request, RoundForm form, string? template)
    {
        if (template is null)
            return custom.Create(form.Brief.Spec, form.Layout) ?? form.Strategy;

        using var onnx = File.OpenRead(template);
        return Newton.For(
            form.Brief.Spec,
            PlanFile.Find(onnx)!,
            form.Layout,
            request.Prior,
            request.Added
        );
    }

    private static CombinedWeights Combine(
        RoundInput input,
        RoundForm form,
        IServerStrategy strategy,
        ISumNoise? noise,
        CancellationToken cancellationToken
    )
    {
        using var workers =
            form.Layout.Elements < FoldingService.MinElements
                ? null
                : new RoundWorkers(Environment.ProcessorCount, "round");
        return RoundCombiner.Combine(
            input,
            strategy,
            RobustRules.Create(form.Brief.Spec.Aggregation),
            noise,
            (IWorkers?)workers ?? InlineWorkers.Instance,
            cancellationToken
        );
    }
}
