using OrleansMl.Contracts;
using OrleansMl.Contracts.Features;
using OrleansMl.Core.Features;

namespace OrleansMl.Services.Features;

/// <summary>A prepared lookup of features in one snapshot. Thread-safe.</summary>
public sealed class FeatureReading
{
    private readonly IReadOnlyList<(ServedView View, int[] Asked)> _parts;

    internal FeatureReading(ServedFeatures served, IReadOnlyList<string> asks)
    {
        _parts = served.Select(asks);
        Snapshot = served.Number;
        Features =
        [
            .. _parts.SelectMany(part =>
                part.Asked.Select(place =>
                    (part.View.Published.Name, part.View.View.Features[place])
                )
            ),
        ];
        AreArrays = [.. _parts.SelectMany(part => part.Asked.Select(part.View.View.IsArray))];
        Keys = [.. _parts.SelectMany(part => part.View.View.Keys).Distinct()];
    }

    /// <summary>The number of the snapshot that all values are read from.</summary>
    public long Snapshot { get; }

    /// <summary>The features with their views, in request order.</summary>
    public IReadOnlyList<(string View, FeatureDescription Feature)> Features { get; }

    /// <summary>For each of <see cref="Features"/>, whether its text is a JSON array.</summary>
    public IReadOnlyList<bool> AreArrays { get; }

    /// <summary>The entity keys that the lookup requires.</summary>
    public IReadOnlyList<string> Keys { get; }

    /// <summary>Reads all requested features for one entity.</summary>
    /// <param name="keys">Unnormalized key values by name; null means missing.</param>
    /// <param name="at">The lookup time, in microseconds since the Unix epoch.</param>
    /// <param name="sink">Receives the values, indexed as in <see cref="Features"/>.</param>
    /// <param name="report">Called for each view with the position of its features, the lookup status and the values' timestamp.</param>
    /// <exception cref="InvalidInputException">A required key is absent.</exception>
    public void Read(
        IReadOnlyDictionary<string, string?> keys,
        long at,
        IFeatureSink sink,
        Action<int, int, FeatureStatus, long>? report = null
    )
    {
        ArgumentNullException.ThrowIfNull(keys);
        var began = FeatureTelemetry.Begin();
        var placed = new PlacedSink(sink);
        foreach (var (view, asked) in _parts)
        {
            var names = view.View.Keys;
            var parts = new string?[names.Count];
            for (var i = 0; i < parts.Length; i++)
                parts[i] = keys.TryGetValue(names[i], out var text)
                    ? text
                    : throw new InvalidInputException(
                        $"Key '{names[i]}' of feature view {view.Published.Id} is missing from the request. The request contains {string.Join(", ", keys.Keys.Select(key => $"'{key}'").DefaultIfEmpty("no keys"))}."
                    );
            var (status, time) = view.Read(parts, at, asked, ref placed);
            report?.Invoke(placed.From, asked.Length, status, time);
            placed.From += asked.Length;
        }
        FeatureTelemetry.End(began);
    }

    private struct PlacedSink(IFeatureSink sink) : IFeatureSink
    {
        public int From { get; set; }

        public readonly void Number(int place, double value) => sink.Number(From + place, value);

        public readonly void Integer(int place, long value) => sink.Integer(From + place, value);

        public readonly void Boolean(int place, bool value) => sink.Boolean(From + place, value);

        public readonly void Text(int place, ReadOnlySpan<byte> utf8) =>
            sink.Text(From + place, utf8);

        public readonly void Missing(int place) => sink.Missing(From + place);
    }
}
