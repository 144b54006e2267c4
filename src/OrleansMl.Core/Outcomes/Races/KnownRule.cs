using System.Text.Json;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Outcomes.Races;

/// <summary>
/// Turns the stored predictions of an application's rule into a baseline. A number is scored as it is. A class has no probability, so it
/// gets the rates of the outcomes that have followed it so far.
/// </summary>
public sealed record KnownRule
{
    // The rates must follow a rule that was changed.
    private const double MaxWeight = 5_000;

    /// <summary>The summed weights of the outcomes, by the rule's class and then by the true one.</summary>
    public IReadOnlyDictionary<string, IReadOnlyDictionary<string, double>> Counts { get; init; } =
        new Dictionary<string, IReadOnlyDictionary<string, double>>();

    /// <summary>Returns the rule's prediction that was stored with a row; null if its request had none.</summary>
    public static string? Find(LoggedPrediction prediction) =>
        prediction.Inputs is { } inputs
        && JsonElement.Parse(inputs).TryGetProperty(RetrainingPolicy.RuleColumn, out var cell)
            ? cell.ToString()
            : null;

    /// <summary>Returns the probability of each class after the rule has predicted one. They sum to 1.</summary>
    /// <param name="classes">The classes that can occur besides those that have.</param>
    public IReadOnlyDictionary<string, double> FindRates(
        string predicted,
        IEnumerable<string> classes
    ) => RuleRates.Find(Counts, predicted, classes);

    /// <summary>Returns the rule's prediction in the form of a model's; null if it is missing, or no number where one is needed.</summary>
    /// <param name="classes">The model's classes; null for a regression.</param>
    public PredictedValue? Predict(string? rule, IReadOnlyList<string>? classes)
    {
        if (rule is null)
            return null;
        if (classes is null)
            return ValueText.ToNumber(rule) is { } number && double.IsFinite(number)
                ? new() { Number = number }
                : null;

        var label = Spell(rule, classes);
        var rates = FindRates(label, classes);
        return new()
        {
            Label = label,
            Confidence = rates[label],
            Probabilities = rates,
            Squares = rates.Values.Sum(rate => rate * rate),

            // A class that was never seen is as likely as the rarest one.
            Rest = rates.Values.Min(),
        };
    }

    /// <summary>Predicts each outcome from those before it, and returns the rule that knows them all.</summary>
    /// <param name="outcomes">In the order of their predictions. A weight says how many rows an outcome stands for.</param>
    /// <param name="classes">The model's classes; null for a regression.</param>
    public (PredictedValue?[] Predictions, KnownRule Next) Score(
        IReadOnlyList<(string? Rule, GroundTruth Truth, double Weight)> outcomes,
        IReadOnlyList<string>? classes
    )
    {
        var counts = Counts.ToDictionary(
            each => each.Key,
            each => (IReadOnlyDictionary<string, double>)each.Value.ToDictionary()
        );
        var known = new KnownRule { Counts = counts };
        var predictions = new PredictedValue?[outcomes.Count];
        foreach (var (row, (rule, truth, weight)) in outcomes.Index())
        {
            predictions[row] = known.Predict(rule, classes);
            if (predictions[row]?.Label is not { } label || truth.AsText() is not { } text)
                continue;
            if (counts.Count < PredictedValue.MaxClasses)
                counts.TryAdd(label, new Dictionary<string, double>());

            var actual = Spell(text, classes!);
            if (
                weight > 0
                && counts.GetValueOrDefault(label) is Dictionary<string, double> own
                && (own.Count < PredictedValue.MaxClasses || own.ContainsKey(actual))
            )
                own[actual] = own.GetValueOrDefault(actual) + weight;
        }

        var scale = MaxWeight / Math.Max(MaxWeight, counts.Values.Sum(own => own.Values.Sum()));
        foreach (var own in counts.Values.Cast<Dictionary<string, double>>())
        {
            foreach (var name in own.Keys.ToList())
                own[name] *= scale;
        }

        return (predictions, known);
    }

    private static string Spell(string label, IReadOnlyList<string> classes) =>
        ClassSpelling.Find(classes, label) ?? label;
}
