using System.Globalization;
using System.Text;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Features;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features;

namespace OrleansMl.Services.Features;

/// <summary>Collects one key's features as text.</summary>
/// <param name="features">The features that are read.</param>
public sealed class FeatureTextSink(
    IReadOnlyList<(string View, FeatureDescription Feature)> features
) : IFeatureSink
{
    private readonly string?[] _values = new string?[features.Count];

    /// <summary>The values, in the order of the features; null is a missing value.</summary>
    public IReadOnlyList<string?> Values => _values;

    /// <inheritdoc/>
    public void Number(int place, double value) =>
        _values[place] = value.ToString(CultureInfo.InvariantCulture);

    /// <inheritdoc/>
    public void Integer(int place, long value) =>
        _values[place] =
            features[place].Feature.Kind is ColumnKind.Date
                ? DatasetDates.Format(value)
                : value.ToString(CultureInfo.InvariantCulture);

    /// <inheritdoc/>
    public void Boolean(int place, bool value) => _values[place] = value ? "true" : "false";

    /// <inheritdoc/>
    public void Text(int place, ReadOnlySpan<byte> utf8) =>
        _values[place] = Encoding.UTF8.GetString(utf8);

    /// <inheritdoc/>
    public void Missing(int place) => _values[place] = null;
}
