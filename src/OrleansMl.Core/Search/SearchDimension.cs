using System.Globalization;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Search;

/// <summary>A hyperparameter to tune.</summary>
/// <param name="Path">The configuration path, such as <c>trees.num_leaves</c>.</param>
internal sealed record SearchDimension(string Path)
{
    private const int Digits = 3;

    /// <summary>The lower bound.</summary>
    public double From { get; init; }

    /// <summary>The upper bound.</summary>
    public double To { get; init; }

    public bool IsLogarithmic { get; init; }

    /// <summary>Whether only integers are sampled.</summary>
    public bool IsWhole { get; init; }

    /// <summary>The options of a categorical dimension.</summary>
    public IReadOnlyList<string> Choices { get; init; } = [];

    /// <summary>Maps a position in [0, 1) to a YAML value.</summary>
    public string ValueAt(double place)
    {
        if (Choices.Count > 0)
            return Choices[(int)(place * Choices.Count)];
        var value = IsLogarithmic
            ? From * Math.Pow(To / From, place)
            : From + (place * (To - From));
        if (IsWhole)
            value = Math.Round(value);
        else if (value != 0)
        {
            // Round before the trial, so that the written configuration is readable and matches what was tried.
            var scale = Math.Pow(10, Digits - 1 - Math.Floor(Math.Log10(Math.Abs(value))));
            value = Math.Round(value * scale) / scale;
        }
        return Math.Clamp(value, From, To).ToString("R", CultureInfo.InvariantCulture);
    }

    /// <summary>Maps a value to a position from 0 to 1. A choice maps to the midpoint of its interval.</summary>
    public double PlaceOf(string value)
    {
        if (Choices.Count > 0)
            return (Math.Max(0, Choices.ToList().IndexOf(value)) + 0.5) / Choices.Count;
        var number = double.Parse(value, CultureInfo.InvariantCulture);
        return To <= From ? 0.5
            : IsLogarithmic ? Math.Log(number / From) / Math.Log(To / From)
            : (number - From) / (To - From);
    }

    /// <summary>Parses a node as a dimension, or returns null if it is an ordinary value.</summary>
    /// <param name="path">The path within the training configuration.</param>
    /// <param name="key">The path within the search document.</param>
    /// <param name="reading">Receives errors.</param>
    public static SearchDimension? Find(
        string path,
        string key,
        DocumentNode node,
        DocumentParseContext reading
    )
    {
        if (node is not MappingNode mapping)
            return null;
        string[] keys = [.. mapping.Entries.Select(entry => entry.Key.Text)];
        if (keys is ["choices"])
        {
            if (mapping.Find("choices") is SequenceNode { Items.Count: > 0 } list)
                return new SearchDimension(path)
                {
                    Choices = [.. list.Items.Select(DocumentWriter.Flow)],
                };
            reading.Report(node, key, "expected a list of one or more choices.");
            return null;
        }
        if (
            !keys.Contains("from")
            || !keys.Contains("to")
            || keys.Except(["from", "to", "scale"]).Any()
        )
            return null;
        var from = mapping.Find("from") as ScalarNode;
        var to = mapping.Find("to") as ScalarNode;
        var scale = (mapping.Find("scale") as ScalarNode)?.Text;
        var isLogarithmic = scale == "log";
        if (
            from?.Number is not { } least
            || to?.Number is not { } most
            || least > most
            || !double.IsFinite(least)
            || !double.IsFinite(most)
            || scale is not (null or "log" or "linear")
            || (isLogarithmic && least <= 0)
        )
        {
            reading.Report(
                node,
                key,
                "expected a range such as { from: 0.01, to: 0.3, scale: log }. 'from' must not exceed 'to'. 'scale' must be log or linear. With a log scale, 'from' must be above 0."
            );
            return null;
        }
        return new SearchDimension(path)
        {
            From = least,
            To = most,
            IsLogarithmic = isLogarithmic,
            // A range from 0 to 1 is a fraction, not an integer.
            IsWhole =
                most > 1 && from.Text.All(char.IsAsciiDigit) && to.Text.All(char.IsAsciiDigit),
        };
    }
}
