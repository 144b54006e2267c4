namespace OrleansMl.Core.Outcomes.Delays;

/// <summary>Estimates the delays from served predictions. An instance serves one estimate.</summary>
/// <param name="cases">Oldest first, and at least one.</param>
internal sealed class LiveEstimate(
    Observation[] cases,
    DateTimeOffset now,
    DelaySettings settings,
    OutcomeDelays previous
)
{
    // So many outcomes of a fair period say what is usual, and so many overrule an earlier estimate.
    private const int MinUsualOutcomes = 50;
    private const int MinOverrulingOutcomes = 500;

    // Only cases that were watched for this part of the waiting time show that the rest of a selection never comes.
    private const double ConfirmingPart = 0.8;

    private readonly LabelStrata _strata = LabelStrata.Of(cases, settings.IsClassifier);
    private readonly double _wait = settings.Wait?.TotalSeconds ?? double.PositiveInfinity;

    public OutcomeDelays Run()
    {
        var delays = settings.HasDefault
            ? previous with
            {
                MatureBefore = now - settings.Wait!.Value,
                MatureAge = settings.Wait,
                HasDependentDelays = true,
                IsAssumed = false,
                Weighted = [],
                LacksClass = false,
            }
            : FindMature();
        var mature = cases.Count(each => each.At < delays.MatureBefore);
        var young = cases[mature..];
        var settled = delays is { HasDependentDelays: true, Weighted: [] }
            ? FindSettled(delays, cases[..mature])
            : null;
        return settings.IsClassifier
            ? ImplyClasses(delays, settled, young)
            : ImplyNumbers(delays, settled, young);
    }

    /// <summary>Tests each period for a selection, and finds the first that has to wait.</summary>
    private OutcomeDelays FindMature()
    {
        var shown = ArrivalTimes.AreDependent(cases, _strata);
        var isDependent = shown ?? previous.HasDependentDelays;
        List<Observation> fair = [];
        List<(ArraySegment<Observation> Cases, bool IsSelection)> periods = [];
        foreach (var period in Periods.SplitByCompleteness(cases))
        {
            var isSelection = SelectionTest.IsSelection(
                period,
                _strata,
                !isDependent && IsUsual(period, fair)
            );
            periods.Add((period, isSelection));
            if (!isSelection)
                fair.AddRange(period);
        }

        var delays = FindHorizon(fair, isDependent) with
        {
            IsAssumed = previous.IsAssumed && shown is null,
            MatureBefore = DateTimeOffset.MaxValue,
            LacksClass = false,
        };
        var horizon = Math.Min(_wait, delays.MatureAge?.TotalSeconds ?? _wait);
        List<WeightedPeriod> weighted = [];
        foreach (var (period, isSelection) in periods)
        {
            // The cases from this age on are mature.
            var minAge = delays.HasDependentDelays && period.Any(each => each.IsOpen) ? horizon : 0;
            if (isSelection)
            {
                var later = fair.Count(each =>
                    each.At > period[^1].At && !each.IsOpen && each.Age >= horizon
                );
                var isOvertaken =
                    later >= Math.Max(period.Count, MinOverrulingOutcomes)
                    && period[^1].Age >= 2 * horizon;
                delays = delays with
                {
                    LacksClass = !isOvertaken && WeightedPeriod.LacksClass(period, _strata),
                };
                minAge =
                    delays.LacksClass ? double.PositiveInfinity
                    : isOvertaken || cases[0].Age >= ConfirmingPart * _wait ? horizon
                    : _wait;
                if (period[0].Age >= minAge)
                    weighted.Add(WeightedPeriod.Of(period, settings.IsClassifier));
            }

            if (period.FirstOrDefault(each => each.Age < minAge) is not { } young)
                continue;

            // Outcomes that have waited since before these cases must not pass for mature.
            var isOldest = young.At == cases[0].At && previous.LacksClass && delays.LacksClass;
            return delays with
            {
                MatureBefore =
                    isOldest && previous.MatureBefore < young.At ? previous.MatureBefore : young.At,
                Weighted = weighted,
            };
        }

        return delays with
        {
            Weighted = weighted,
        };
    }

    /// <summary>Takes the horizon and the dependence from these cases if they show them better than the previous estimate did.</summary>
    private OutcomeDelays FindHorizon(List<Observation> fair, bool isDependent)
    {
        if (ArrivalTimes.FindHorizon(cases, _strata) is (var horizon, true))
        {
            var settled = fair.FindAll(each => each.Age >= horizon);
            var isFair = settled.Count > cases.Count(each => each.Age >= horizon) / 2;

            // Until enough cases have passed the earlier horizon, the outcomes that arrive only then cannot have shown themselves.
            var overrules =
                previous.MatureAge is not { TotalSeconds: var earlier }
                || cases.Count(each => each.Age > earlier) >= MinUsualOutcomes
                || settled.Count(each => !each.IsOpen) >= MinOverrulingOutcomes;
            if ((isFair && overrules) || cases[0].Age >= ConfirmingPart * _wait)
                return previous with
                {
                    MatureAge = TimeSpan.FromSeconds(horizon),
                    HasDependentDelays = isDependent,
                };
        }

        return previous with
        {
            HasDependentDelays =
                isDependent || previous is { HasDependentDelays: true, IsAssumed: false },
        };
    }

    /// <summary>Checks whether a period is about as complete as earlier fair ones were at its age.</summary>
    private static bool IsUsual(ArraySegment<Observation> period, List<Observation> fair)
    {
        var timed = fair.FindAll(each => each.HasDelay);
        if (timed.Count < MinUsualOutcomes)
            return false;

        var age = period[period.Count / 2].Age;
        var usual =
            (double)timed.Count(each => each.Delay <= age)
            / timed.Count
            * fair.Count(each => !each.IsOpen)
            / fair.Count;
        var arrived = (double)period.Count(each => !each.IsOpen) / period.Count;
        return usual > 0 && arrived >= 0.7 * usual && 1 - arrived <= 1.5 * (1 - usual);
    }

    /// <summary>Returns the mature cases that no outcome is likely to arrive for any more.</summary>
    private Observation[] FindSettled(OutcomeDelays delays, Observation[] mature)
    {
        var horizon = delays.MatureAge?.TotalSeconds ?? _wait;
        var complete = Array.FindIndex(mature, each => each.IsOpen);
        return
        [
            .. mature.Where((each, row) => each.Age >= horizon || complete < 0 || row < complete),
        ];
    }

    /// <param name="settled">Null if the mature cases cannot show the delays.</param>
    private OutcomeDelays ImplyClasses(
        OutcomeDelays delays,
        Observation[]? settled,
        Observation[] young
    )
    {
        var curve = settled is null ? null : DelayCurve.OfClasses(settled) ?? Respell(delays.Curve);
        var strata = curve?.Strata ?? new() { Classes = _strata.Classes };
        return delays with
        {
            Curve = curve,
            Strata = strata,
            Young = Describe(
                young,
                strata,
                curve is null ? null : period => YoungPeriod.FollowClasses(period, curve)
            ),
        };
    }

    /// <inheritdoc cref="ImplyClasses"/>
    private OutcomeDelays ImplyNumbers(
        OutcomeDelays delays,
        Observation[]? settled,
        Observation[] young
    )
    {
        var errors = settled is null ? null : OpenErrors.Of(settled, young.Length);
        var silence = cases.Min(each =>
            each.HasDelay ? each.Age - each.Delay : double.PositiveInfinity
        );
        return delays with
        {
            IsNonNegative = settings.Labels?.Minimum >= 0,
            Young = Describe(
                young,
                _strata,
                errors is null
                    ? null
                    : period =>
                        errors.Fit(period, silence) is { } table
                            ? new(period[0].At, [], table)
                            : null
            ),
        };
    }

    /// <param name="follow">Describes a period by the delays of mature cases, if they fit it; null if those are unknown.</param>
    private List<YoungPeriod> Describe(
        Observation[] young,
        LabelStrata strata,
        Func<ArraySegment<Observation>, YoungPeriod?>? follow
    ) =>
        (follow is null ? Periods.SplitByCompleteness(young) : Periods.Split(young)).ConvertAll(
            period =>
                follow?.Invoke(period)
                ?? YoungPeriod.KeepLevel(period, strata, settings.IsClassifier)
        );

    // A table spells its classes in its own way.
    private DelayCurve? Respell(DelayCurve? curve) =>
        curve is null
            ? null
            : curve with
            {
                Strata = curve.Strata with
                {
                    Classes = [.. curve.Strata.Classes.Select(cases[^1].Served!.MatchClass)],
                },
            };
}
