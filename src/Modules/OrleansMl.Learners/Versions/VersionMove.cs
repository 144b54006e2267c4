using OrleansMl.Learners.Control;
using OrleansMl.Learners.Keys;
using OrleansMl.Learners.Ranges;

namespace OrleansMl.Learners.Versions;

/// <summary>Moves a partition's shared state to another version. It changes no key, so its cost does not depend on their number.</summary>
/// <param name="held">The version in use; null if it is gone, or reads an input in another unit.</param>
internal sealed class VersionMove(
    RangeProbe probe,
    RangeState state,
    LearnerBinding? held,
    LearnerBinding wanted,
    RangeServices services
)
{
    private const int ProbeSize = 500;

    private readonly VersionHistory _history = state.History!;
    private readonly double _retention = RangeVersions.RetentionOf(probe.Group.Learner!);

    public async Task ApplyAsync(CancellationToken cancellationToken)
    {
        var (rows, keys) = await probe.ReadAsync(ProbeSize, state, held, cancellationToken);
        var after = await EventBatch.ScoreRowsAsync(rows, wanted, services, cancellationToken);
        var before = held is null
            ? null
            : await EventBatch.ScoreRowsAsync(rows, held, services, cancellationToken);

        foreach (var input in held is null ? [] : wanted.ListAdded(held))
            _history.Added[input] = probe.Position;

        var old = _history.Current;
        var next = await services.DescribeAsync(wanted.Model!, _history, cancellationToken);
        next = _history.BaseVersions.Find(each =>
            !each.MixesUnits
            && (each.Version, each.File, each.Layout) == (next.Version, next.File, next.Layout)
        ) ?? next;

        // Keys that the old unit was right for are compared with their own version.
        var source = old.MixesUnits ? _history.Previous! : old;
        var effects = source.Effects ?? state.Effects!;
        var addsInputs = held is not null && wanted.AddsInputsTo(held);
        var isDirect =
            before is not null
            && !addsInputs
            && before.Zip(after).Any(pair => (pair.First.Error ?? pair.Second.Error) is null);
        var estimator = new ShiftEstimator(_history, source, effects, next.Layout, isDirect);
        foreach (var (i, item) in after.Index())
        {
            if (item.Row.Key is { } name && keys.TryGetValue(name, out var key))
                estimator.Add(
                    key,
                    held?.Model!.TermsOf(before![i], _history),
                    wanted.Model!.TermsOf(item, _history),
                    wanted.Model.ActualOf(item, _history)
                );
        }

        _history.MoveTo(next, new(), state.Effects!);
        source.Next = next.Id;
        source.Shift = estimator.Fit();
        _history.ChangedAt = probe.Position;
        if (addsInputs)
        {
            _history.Fallback = old with { Shift = null };
            _history.FallbackUsedAt = services.Time.GetUtcNow();
        }
        else if (_history.Fallback?.Version == next.Version)
            _history.Fallback = null;

        state.Unchecked = state.Unchecked is [] ? [] : null;
        state.Effects = next.Effects;
        if (state.Effects is not null)
            return;

        var scorer = new SampleScorer(probe.Group.Learner!, wanted, _history, services);
        var scored = await scorer.ScoreAsync([.. keys.Values], cancellationToken);
        var terms = after
            .Select(item => wanted.Model!.TermsOf(item, _history))
            .Concat(scored.SelectMany(samples => samples));
        state.Effects = effects.MapTo(
            _history.Layouts[source.Layout],
            _history.Layouts[next.Layout],
            [.. terms.OfType<double[]>()]
        );
        var carrier = new KeyCarrier(_history, next, state.Effects, _retention);
        state.Effects.Calibrate([
            .. keys.Values.Zip(scored, (key, samples) =>
                (carrier.Carry(key, samples, samples.LastOrDefault()).Key, samples)
            ),
        ]);
    }
}
