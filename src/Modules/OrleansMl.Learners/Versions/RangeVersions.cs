using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Learners.Control;
using OrleansMl.Learners.Keys;
using OrleansMl.Learners.Ranges;

namespace OrleansMl.Learners.Versions;

/// <summary>Carries a partition's keys over to its version when they are used. Only <see cref="CorrectAsync"/> is thread-safe.</summary>
internal sealed class RangeVersions(
    LearnerSpec spec,
    LearnerBinding binding,
    RangeState state,
    KeyCache cache,
    RangeServices services
)
{
    /// <summary>How long after its last use the version for callers with the earlier inputs is kept from deletion.</summary>
    public static readonly TimeSpan FallbackLifetime = TimeSpan.FromDays(7);

    private const int MaxOutcomes = 1_000;
    private const int WatchedEvents = 10_000;

    private readonly VersionHistory _history = state.History!;
    private ShiftEstimator? _estimator;
    private UnitWatch? _units;

    public static double RetentionOf(LearnerSpec spec) =>
        spec.Online.HalfLife is { } halfLife ? Math.Pow(0.5, 1 / halfLife) : 1;

    /// <summary>Returns the inputs that a batch shows to have another unit than under the previous version.</summary>
    public Dictionary<string, long>? FindRescaled(EventBatch batch)
    {
        if (
            _history.Previous is not { Effects: { } effects, MixesUnits: false } previous
            || batch.Items[0].Event.Position > _history.ChangedAt + WatchedEvents
        )
            return null;

        _units ??= new(
            effects,
            _history.Layouts[previous.Layout],
            _history.Layouts[_history.Current.Layout]
        );
        foreach (var item in batch.Scored)
        {
            if (
                _units.Add(item.Row.Key!, item.Event.Position, item.Terms.ToArray())
                is [_, ..] rescaled
            )
                return rescaled
                    .Select(each => (binding.Model!.Terms.Names[each.Term], each.Position))
                    .Distinct()
                    .ToDictionary();
        }
        return null;
    }

    /// <summary>Converts the keys of a batch that were learned for another version. They must be in memory.</summary>
    public async ValueTask CarryAsync(EventBatch batch, CancellationToken cancellationToken)
    {
        if (_history.Previous is null)
            return;

        List<(EventBatch.Item Item, KeyState Key)> outdated;
        lock (cache.Gate)
        {
            RefineShift(batch);
            outdated =
            [
                .. batch
                    .Scored.Select(item => (Item: item, Key: cache.Find(item.Row.Key!)!))
                    .Where(each =>
                        each.Key.Sums is not null && each.Key.BaseVersionId != _history.Current.Id
                    )
                    .DistinctBy(each => each.Key),
            ];
            outdated.ForEach(each => state.Repair(each.Key));
        }
        if (outdated.Count == 0)
            return;

        var scored = await new SampleScorer(spec, binding, _history, services).ScoreAsync(
            outdated.ConvertAll(each => each.Key),
            cancellationToken
        );
        var carrier = new KeyCarrier(_history, _history.Current, state.Effects!, RetentionOf(spec));
        foreach (var ((item, key), samples) in outdated.Zip(scored))
        {
            var (carried, _) = carrier.Carry(key, samples, binding.Model!.TermsOf(item, _history));
            lock (cache.Gate)
                cache.Change(item.Row.Key!, carried);
        }
    }

    /// <summary>Returns a key's correction for a version without changing the key, so that predictions cause no writes.</summary>
    public async ValueTask<KeyCorrection> CorrectAsync(
        KeyState key,
        int version,
        CancellationToken cancellationToken
    )
    {
        var isCurrent = version == binding.Model!.Version.Version;
        KeyState copy;
        lock (cache.Gate)
        {
            var isSpoiled = (key.FirstEvents & state.FirstOutliers) != 0;
            if (
                isCurrent
                && !isSpoiled
                && (key.BaseVersionId == _history.Current.Id ? key.Sums : key.Preview) is { } sums
            )
                return Orient(state.Effects!.Solve(sums), state.IsFlipped);

            copy = key.Copy();
            state.Repair(copy);
        }

        var target = isCurrent
            ? binding
            : await LearnerBinding.CreateAsync(
                spec,
                version,
                services.Signatures,
                cancellationToken
            );
        if (!target.Model!.Output.Predicts(_history.Classes))
            throw new InvalidInputException(
                $"The keys were learned for another output than that of {target.Model.Version}."
            );

        var scorer = new SampleScorer(spec, target, _history, services);
        var scored = (isCurrent ? key.PreviewSamples : null)
            ?? (await scorer.ScoreAsync([copy], cancellationToken))[0];
        lock (cache.Gate)
        {
            var baseVersion = isCurrent ? _history.Current : FindOther(target.Model);
            var effects = baseVersion.Effects ?? state.Effects!;
            var (carried, slopes) = new KeyCarrier(
                _history,
                baseVersion,
                effects,
                RetentionOf(spec)
            ).Carry(copy, scored);
            if (isCurrent && slopes is null)
                key.Preview = carried.Sums;
            else if (isCurrent)
                key.PreviewSamples = scored;

            var correction = effects.Solve(carried.Sums!);
            foreach (var (term, slope) in (slopes ?? []).Index())
                correction.Weights[term] -= slope * correction.Deviations[term];
            return Orient(correction, target.Model.Output.Flips(_history.Classes));
        }
    }

    private static KeyCorrection Orient(KeyCorrection correction, bool isFlipped) =>
        isFlipped ? correction.Flip() : correction;

    private BaseVersion FindOther(SharedModel model)
    {
        if (_history.Fallback?.Version == model.Version)
            return _history.Fallback;

        var layout = _history.AddLayout(model.Terms.Names);
        return new()
        {
            Id = _history.NextId,
            Version = model.Version,
            File = "",
            Layout = layout,
            Effects = state.Effects!.MapTo(
                _history.Layouts[_history.Current.Layout],
                _history.Layouts[layout],
                []
            ),
        };
    }

    // After a renamed input, the first estimate may rest on a single event.
    private void RefineShift(EventBatch batch)
    {
        var source = _history.BaseVersions.FindLast(each =>
            each.Next == _history.Current.Id && !each.MixesUnits
        );
        if (source is not { Shift.Outcomes: < MaxOutcomes and { } outcomes, Effects: { } effects })
            return;

        _estimator ??= new(_history, source, effects, _history.Current.Layout, isDirect: false);
        foreach (var item in batch.Scored)
            _estimator.Add(
                cache.Find(item.Row.Key!)!,
                before: null,
                binding.Model!.TermsOf(item, _history),
                binding.Model.ActualOf(item, _history)
            );
        if (_estimator.Count > outcomes + (outcomes / 4))
            source.Shift = _estimator.Fit();
    }
}
