using System.Globalization;
using System.Text;
using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Features;
using OrleansMl.Services.Features;

namespace OrleansMl.Gateway.Features;

/// <summary>Collects features by column, with the JSON types of Feast's feature server. Its clients infer a feature's type from them.</summary>
internal sealed class FeastSink(FeatureReading reading, int rows) : IFeatureSink
{
    /// <summary>The event timestamp of keys and of features that were not found.</summary>
    public const string Never = "1970-01-01T00:00:00Z";

    /// <summary>Values by feature and row.</summary>
    public object?[][] Values { get; } = [.. reading.Features.Select(_ => new object?[rows])];

    /// <summary>Statuses by feature and row.</summary>
    public string[][] Statuses { get; } = [.. reading.Features.Select(_ => new string[rows])];

    /// <summary>Event timestamps by feature and row.</summary>
    public string[][] Times { get; } = [.. reading.Features.Select(_ => new string[rows])];

    /// <summary>The row that is being read.</summary>
    public int Row { get; set; }

    /// <summary>Records the status and event time of a view's features.</summary>
    public void SetStatus(int from, int count, FeatureStatus status, long time)
    {
        var timestamp =
            status is FeatureStatus.Unseen
                ? Never
                : ToTime(time)
                    .ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFF'Z'", CultureInfo.InvariantCulture);

        for (var i = from; i < from + count; i++)
        {
            // Clients discard a value that is not PRESENT, and a count or a coalesce has one even for an unknown key.
            Statuses[i][Row] = status switch
            {
                _ when Values[i][Row] is not null => "PRESENT",
                FeatureStatus.Unseen => "NOT_FOUND",
                FeatureStatus.Outdated => "OUTSIDE_MAX_AGE",
                _ => "NULL_VALUE",
            };
            Times[i][Row] = timestamp;
        }
    }

    // The serializer would write 2.0 as 2, which Python reads as an integer.
    public void Number(int place, double value) =>
        Values[place][Row] = double.IsFinite(value) ? JsonElement.Parse(FloatText.Of(value)) : null;

    public void Integer(int place, long value) =>
        Values[place][Row] =
            reading.Features[place].Feature.Kind is ColumnKind.Date
                ? ToTime(value).ToUnixTimeSeconds()
                : value;

    public void Boolean(int place, bool value) => Values[place][Row] = value;

    public void Text(int place, ReadOnlySpan<byte> utf8) =>
        Values[place][Row] = reading.AreArrays[place]
            ? JsonElement.Parse(utf8)
            : Encoding.UTF8.GetString(utf8);

    public void Missing(int place) => Values[place][Row] = null;

    private static DateTimeOffset ToTime(long microseconds) =>
        DateTimeOffset.UnixEpoch.AddTicks(microseconds * TimeSpan.TicksPerMicrosecond);
}
