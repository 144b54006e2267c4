using OrleansMl.Learners.Keys;

namespace OrleansMl.Learners.Versions;

/// <summary>Collects rows for the <see cref="VersionShift"/> from one base version to the next. Not thread-safe.</summary>
/// <param name="effects">The shared estimates for <paramref name="source"/>.</param>
/// <param name="isDirect">
/// Whether the versions' scores are compared. With a new input, only actual values show whether the keys had learned its effect.
/// </param>
internal sealed class ShiftEstimator(
    VersionHistory history,
    BaseVersion source,
    MixedEffects effects,
    int targetLayout,
    bool isDirect
)
{
    private const double MinCurvature = 0.05;

    private readonly KeyCarrier _carrier = new(history, source, effects, retention: 1);
    private readonly string[] _from = history.Layouts[source.Layout];
    private readonly string[] _to = history.Layouts[targetLayout];
    private readonly List<ShiftRow> _rows = [];

    public int Count => _rows.Count;

    /// <param name="before">A row's terms for the old version; null if it rejects the row.</param>
    /// <param name="after">The same for the new version.</param>
    public void Add(KeyState key, double[]? before, double[]? after, double? actual)
    {
        if (
            after is null
            || (isDirect ? before is null : actual is null)
            || key.Sums is null
            || _carrier.Estimate(key) is not { } solved
        )
            return;

        before ??= Array.ConvertAll(_from, name =>
            Array.IndexOf(_to, name) is >= 0 and var place ? after[place] : double.NaN
        );
        var correction = solved.Of(before);
        if (isDirect)
        {
            _rows.Add(new(before, correction, after[1] - before[1], Weight: 1));
            return;
        }

        // A shift's slope for the shared prediction refers to the old one, which may be unknown.
        var predicted = KeyCorrection.ToValue(after[1] + correction, effects.Link);
        var slope = effects.Link switch
        {
            Link.Logit => Math.Max(predicted * (1 - predicted), MinCurvature),
            Link.Log => predicted,
            _ => 1,
        };
        var weight = effects.IsLog ? effects.CountsAt(after[1]).Weight(predicted) : slope;
        _rows.Add(
            new(
                [1, 0, .. after.Skip(CorrectionTerms.Fixed)],
                correction,
                (predicted - actual!.Value) / slope,
                weight
            )
        );
    }

    public VersionShift Fit() =>
        VersionShift.Fit(isDirect ? _from : _to, _rows, isFromOutcomes: !isDirect);
}
