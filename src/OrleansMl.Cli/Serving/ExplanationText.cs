using System.Text.Json;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;

namespace OrleansMl.Cli.Serving;

/// <summary>Prints prediction explanations, one line per feature, largest contribution first.</summary>
internal static class ExplanationText
{
    private const string Prefix = "explanation_";
    private const int MaxShown = 30;

    public static void Show(CliSession session, PredictionResponse response)
    {
        session.Line($"{response.Model}@{response.Version}");
        for (var i = 0; i < response.Predictions.Count; i++)
        {
            var prediction = response.Predictions[i];
            var outputs = prediction.Outputs;
            var values =
                $"{outputs[$"{Prefix}value"].GetDouble():0.####}, baseline {outputs[$"{Prefix}base"].GetDouble():0.####}";
            session.Line($"example {i}: {Subject(prediction)}{values}");
            session.Table(
                Contributions(outputs).OrderByDescending(c => Math.Abs(c.Value)).Take(MaxShown),
                ("feature", c => c.Feature),
                ("contribution", c => $"{c.Value:+0.####;-0.####;0}")
            );
        }
    }

    /// <summary>Prints how to read the contributions in an explained table.</summary>
    public static void NoteTable(CliSession session, ExplanationRequest explain)
    {
        if (explain.Method is ExplanationMethod.Shapley)
            session.Note(
                "note: for a classifier, contributions are measured in raw scores, not probabilities. With two classes, the raw scores are log-odds."
            );
        if (explain.Class is null)
            session.Note(
                "note: for a classifier, each row explains the class named in its 'explained_class' column. To explain the same class in all rows, add --class LABEL."
            );
    }

    // The signs depend on the explained class, which need not be the predicted one.
    private static string Subject(Prediction prediction)
    {
        var predicted = prediction.Label is { } label ? $"predicted '{label}'; " : "";
        if (prediction.Outputs.TryGetValue("explained_class", out var name))
            return $"{predicted}explained class '{name.GetString()}': ";

        return
            prediction.Label is not null
            && prediction.Outputs.TryGetValue($"{Prefix}target", out var target)
            ? $"{predicted}explained output element {target.GetRawText()}: "
            : predicted;
    }

    private static IEnumerable<(string Feature, double Value)> Contributions(
        IReadOnlyDictionary<string, JsonElement> outputs
    ) =>
        outputs
            .Where(o =>
                o.Key.StartsWith(Prefix, StringComparison.Ordinal)
                && o.Value.ValueKind == JsonValueKind.Array
            )
            .SelectMany(o =>
                outputs.TryGetValue($"explained_words_{o.Key[Prefix.Length..]}", out var words)
                    ? Words(o.Key[Prefix.Length..], words, o.Value)
                    : Elements(o.Key[Prefix.Length..], o.Value, isOnly: true)
            );

    // Empty words pad the shorter texts of a request.
    private static IEnumerable<(string, double)> Words(
        string name,
        JsonElement words,
        JsonElement values
    ) =>
        words
            .EnumerateArray()
            .Select(word => word.GetString()!.ReplaceLineEndings(" "))
            .TakeWhile(word => word.Length > 0)
            .Select((word, i) => ($"{name}[{i}] {word}", values[i].GetDouble()));

    // A single-element feature uses just its name; others also name the element.
    private static IEnumerable<(string, double)> Elements(
        string name,
        JsonElement value,
        bool isOnly
    )
    {
        if (value.ValueKind != JsonValueKind.Array)
            return [(name, value.GetDouble())];
        var length = value.GetArrayLength();
        return value
            .EnumerateArray()
            .SelectMany(
                (element, i) =>
                    Elements(isOnly && length == 1 ? name : $"{name}[{i}]", element, isOnly: false)
            );
    }
}
