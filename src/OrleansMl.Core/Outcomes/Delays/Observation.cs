using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Outcomes.Delays;

/// <summary>A case as the estimate uses it.</summary>
/// <param name="Age">Seconds since the prediction.</param>
/// <param name="Delay">Seconds from the prediction to its outcome; NaN if the outcome or its time is unknown.</param>
/// <param name="Label">Null while the case is open. A class is spelled as the model spells it.</param>
internal sealed record Observation(
    DateTimeOffset At,
    double Age,
    double Delay,
    GroundTruth? Label,
    PredictedValue? Served
)
{
    // Its square is finite.
    private const double MaxNumber = 1e100;

    public bool IsOpen => Label is null;

    public bool HasDelay => !double.IsNaN(Delay);

    /// <summary>Converts cases, oldest first. Faulty labels say nothing about delays, so they are left to the screen.</summary>
    public static Observation[] Of(
        IEnumerable<OutcomeCase> cases,
        DateTimeOffset now,
        DelaySettings settings
    )
    {
        return
        [
            .. cases
                .OrderBy(each => each.PredictedAt)
                .Select(Convert)
                .Where(each => each.IsOpen || IsSound(each, settings)),
        ];

        Observation Convert(OutcomeCase each)
        {
            var age = Math.Max(0, (now - each.PredictedAt).TotalSeconds);
            var label = each.Label;
            var delay = label is null ? null : (each.KnownAt - each.PredictedAt)?.TotalSeconds;
            if (
                settings is { DefaultOutcome: { } silence, Wait.TotalSeconds: var wait }
                && age > wait
            )
            {
                label ??= new(silence, null);
                if (each.KnownAt is null && Spell(label.Value) == Spell(new(silence, null)))
                    delay = wait;
            }

            return new(
                each.PredictedAt,
                age,
                delay is { } seconds ? Math.Clamp(seconds, 0, age) : double.NaN,
                label is { } known ? Spell(known) : null,
                each.Served
            );

            GroundTruth Spell(GroundTruth truth) =>
                settings.IsClassifier && truth.AsText() is { } text
                    ? new(each.Served?.MatchClass(text) ?? text, null)
                    : new(null, truth.AsNumber());
        }
    }

    private static bool IsSound(Observation each, DelaySettings settings) =>
        each.Label switch
        {
            { Label: { } name } => each.Served is not { Probabilities: { } classes, Rest: 0 }
                || classes.ContainsKey(name),
            { Number: { } number } => Math.Abs(number) < MaxNumber
                && settings.Labels?.IsImplausible(number) != true,
            _ => false,
        };
}
