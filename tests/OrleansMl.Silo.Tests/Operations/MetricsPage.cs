using System.Globalization;
using System.Text.RegularExpressions;

namespace OrleansMl.Silo.Tests.Operations;

/// <summary>A parsed Prometheus scrape.</summary>
internal sealed partial class MetricsPage
{
    private readonly List<(
        string Name,
        IReadOnlyDictionary<string, string> Labels,
        double Value
    )> _samples = [];

    private MetricsPage(string text)
    {
        foreach (var line in text.Split('\n'))
        {
            if (Sample().Match(line) is not { Success: true } sample)
                continue;
            var labels = Label()
                .Matches(sample.Groups[2].Value)
                .ToDictionary(label => label.Groups[1].Value, label => label.Groups[2].Value);
            _samples.Add((sample.Groups[1].Value, labels, Number(sample.Groups[3].Value)));
        }
        Text = text;
    }

    public string Text { get; }

    public IEnumerable<string> Names => _samples.Select(sample => sample.Name).Distinct();

    public static async Task<MetricsPage> ReadAsync(Uri silo, CancellationToken cancellationToken)
    {
        using var http = new HttpClient();
        return new(await http.GetStringAsync(new Uri(silo, "metrics"), cancellationToken));
    }

    /// <summary>The sum of a metric's samples that have these labels.</summary>
    public double Sum(string name, params (string Name, string Value)[] labels) =>
        Of(name, labels).Sum(sample => sample.Value);

    /// <summary>As Prometheus computes <c>histogram_quantile(part, sum by (le) (NAME_bucket{LABELS}))</c>.</summary>
    public double Quantile(double part, string name, params (string Name, string Value)[] labels)
    {
        var buckets = Of($"{name}_bucket", labels)
            .GroupBy(sample => Number(sample.Labels["le"]))
            .Select(bucket => (Bound: bucket.Key, Count: bucket.Sum(sample => sample.Value)))
            .OrderBy(bucket => bucket.Bound)
            .ToList();
        var rank = part * buckets[^1].Count;
        var at = buckets.FindIndex(bucket => bucket.Count >= rank);
        if (at == buckets.Count - 1)
            return buckets[^2].Bound;
        var (from, below) = at == 0 ? (0, 0) : buckets[at - 1];
        return from + (buckets[at].Bound - from) * (rank - below) / (buckets[at].Count - below);
    }

    private IEnumerable<(string Name, IReadOnlyDictionary<string, string> Labels, double Value)> Of(
        string name,
        (string Name, string Value)[] labels
    ) =>
        _samples.Where(sample =>
            sample.Name == name
            && labels.All(label => sample.Labels.GetValueOrDefault(label.Name) == label.Value)
        );

    private static double Number(string text) =>
        text == "+Inf" ? double.PositiveInfinity : double.Parse(text, CultureInfo.InvariantCulture);

    [GeneratedRegex("""^([a-zA-Z_:][\w:]*)(?:\{(.*)\})? (\S+)""")]
    private static partial Regex Sample();

    [GeneratedRegex(""" ?(\w+)="((?:[^"\\]|\\.)*)",?""")]
    private static partial Regex Label();
}
