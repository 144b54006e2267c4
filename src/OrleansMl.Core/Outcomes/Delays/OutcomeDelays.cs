using System.Text.Json.Serialization;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Outcomes.Delays;

/// <summary>How late a model's outcomes arrive, and which predictions can therefore be learned and judged. It is stored as JSON.</summary>
/// <remarks>
/// A period of predictions is <em>young</em> while the outcomes that have arrived for it may be a selection: if a test shows that
/// (<see cref="SelectionTest"/>), or if delays depend on the outcome and the period is neither complete nor older than the horizon
/// (<see cref="ArrivalTimes"/>). Its open predictions then get the labels that their silence implies (<see cref="YoungPeriod"/>).
/// A selection that waiting does not end is weighted instead (<see cref="WeightedPeriod"/>).
/// </remarks>
public sealed record OutcomeDelays
{
    /// <summary>An estimate needs no more cases than this.</summary>
    public const int MaxCases = 50_000;

    /// <summary>
    /// The outcomes that have arrived for earlier predictions are a fair sample. Later predictions are young.
    /// <see cref="DateTimeOffset.MaxValue"/> if none is.
    /// </summary>
    public DateTimeOffset MatureBefore { get; init; } = DateTimeOffset.MaxValue;

    /// <summary>The age after which outcomes no longer arrive; null while that is unknown.</summary>
    public TimeSpan? MatureAge { get; init; }

    /// <summary>Whether an outcome's delay depends on its value.</summary>
    public bool HasDependentDelays { get; init; }

    /// <summary>
    /// Whether that is only assumed, because the first table showed late outcomes but not what their delays depend on. Waiting in vain
    /// costs little, whereas the first outcomes are the strongest selection, and too few to prove it.
    /// </summary>
    public bool IsAssumed { get; init; }

    /// <summary>Whether the newest outcomes are usually a selection.</summary>
    [JsonIgnore]
    public bool IsDependent => HasDependentDelays || MatureBefore < DateTimeOffset.MaxValue;

    /// <summary>Whether the oldest young period has outcomes, but none of a class that it should have.</summary>
    public bool LacksClass { get; init; }

    /// <summary>The delays of a classifier's classes; null until mature cases have shown dependent delays.</summary>
    public DelayCurve? Curve { get; init; }

    /// <summary>Whether a regression has learned no negative label, so that none is implied either.</summary>
    public bool IsNonNegative { get; init; }

    /// <summary>The strata of <see cref="Young"/>.</summary>
    public LabelStrata Strata { get; init; } = new();

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<YoungPeriod> Young { get; init; } = [];

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<WeightedPeriod> Weighted { get; init; } = [];

    /// <summary>Estimates the delays.</summary>
    /// <param name="cases">
    /// The rows of a first table, or the predictions of the waiting time and those that were young until now; in any order.
    /// A sample must be drawn regardless of the outcomes.
    /// </param>
    /// <param name="previous">The last estimate, which at first is that of the first table; or null.</param>
    public static OutcomeDelays Estimate(
        IReadOnlyList<OutcomeCase> cases,
        DateTimeOffset now,
        DelaySettings settings,
        OutcomeDelays? previous
    )
    {
        previous ??= new();
        var observed = Observation.Of(cases, now, settings);
        if (observed is [{ Served: null }, ..])
            return TableEstimate.Of(observed, now, settings);
        if (DropExpired(observed, settings) is [_, ..] live)
            return new LiveEstimate(live, now, settings, previous).Run();

        return previous with
        {
            MatureBefore =
                settings.HasDefault ? now - settings.Wait!.Value
                : previous.LacksClass ? previous.MatureBefore
                : DateTimeOffset.MaxValue,
            Young = [],
        };
    }

    /// <summary>Returns the weight of a mature outcome: above 1 if its kind is reported less often than others, and usually 1.</summary>
    /// <param name="label">As the model spells it.</param>
    public double WeightOf(GroundTruth label, DateTimeOffset predictedAt) =>
        Weighted.FirstOrDefault(period => period.From <= predictedAt && predictedAt < period.Before)
            is { } found
            ? found.Weights[found.Strata.IndexOf(label)]
            : 1;

    /// <summary>Returns the labels that a young prediction's silence implies: one number, or the classes with their probabilities.</summary>
    public IReadOnlyList<WeightedLabel> Imply(PredictedValue served, DateTimeOffset predictedAt)
    {
        if (Young.Count == 0 || predictedAt < MatureBefore)
            return [];

        var period = Young.LastOrDefault(each => each.From <= predictedAt) ?? Young[0];
        var labels = period.Imply(served, Strata);
        return IsNonNegative && labels is [{ Label.Number: < 0 }] ? [new(new(null, 0), 1)] : labels;
    }

    /// <summary>Returns a sentence for the status; null if the delays need no attention.</summary>
    public string? Describe() =>
        Weighted.Count > 0
            ? "Some outcomes are reported more often than others, so the rows are weighted to keep the predicted level."
        : LacksClass && !HasDependentDelays
            ? "The newest outcomes lack a class, so updates keep the predicted level. Report the other classes too, or set a default outcome."
        : IsAssumed
            ? "Outcomes arrive late, and those that arrive first may be no fair sample, so updates keep the predicted level until more have arrived."
        : HasDependentDelays
            ? "Some outcomes arrive sooner than others, so the newest predictions are learned with the labels that their silence implies."
        : IsDependent
            ? "Some outcomes are reported sooner or more often than others, so updates keep the predicted level until the rest arrives."
        : null;

    // After the waiting time, the store forgets the open cases, which makes the others look complete.
    private static Observation[] DropExpired(Observation[] cases, DelaySettings settings)
    {
        if (settings is not { HasDefault: false, Wait.TotalSeconds: var wait })
            return cases;

        var maxAge = Math.Max(wait, Array.Find(cases, each => each.IsOpen)?.Age ?? 0);
        return Array.FindAll(cases, each => each.Age <= maxAge);
    }
}
