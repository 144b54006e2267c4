using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Features.Windows;

/// <summary>The aggregation <c>history</c>: a window's events as <c>[[value, microseconds since 1970], …]</c>, the newest first.</summary>
internal static class WindowHistory
{
    /// <summary>Beyond this many events, one is listed only if its value is new, so that repeats cannot crowd out other values.</summary>
    public const int MaxRepeatedEvents = 10_000;

    public const int MaxEvents = 100_000;

    private const int TypicalEventBytes = 32;

    private static readonly JsonWriterOptions Json = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        SkipValidation = true,
    };

    public static ReadOnlySpan<byte> Empty => "[]"u8;

    /// <summary>Lists those events from <paramref name="start"/> to before <paramref name="end"/> that are current at a time.</summary>
    public static ReadOnlySpan<byte> Write(
        in FeatureBlock events,
        in Window window,
        long at,
        int start,
        int end
    )
    {
        var isText = window.Of is ColumnKind.Text;
        var listed = end - start > MaxRepeatedEvents ? new HashSet<(string, long)>() : null;
        var buffer = new ArrayBufferWriter<byte>(
            TypicalEventBytes * (Math.Clamp(end - start, 0, MaxRepeatedEvents) + 8)
        );
        using var writer = new Utf8JsonWriter(buffer, Json);

        writer.WriteStartArray();
        for (int i = end - 1, count = 0; i >= start && count < MaxEvents; i--)
        {
            if (!events.IsCurrent(i, at) || events.IsMissing(i, window.Value))
                continue;

            var text = isText ? events.TextOf(i, window.Value) : default;
            var integer = isText ? 0 : events.BitsOf(i, window.Value);
            var isNew = listed?.Add((Encoding.UTF8.GetString(text), integer)) ?? true;
            if (!isNew && count >= MaxRepeatedEvents)
                continue;

            count++;
            writer.WriteStartArray();
            if (isText)
                writer.WriteStringValue(text);
            else
                writer.WriteNumberValue(integer);
            writer.WriteNumberValue(events.TimeOf(i));
            writer.WriteEndArray();
        }

        writer.WriteEndArray();
        writer.Flush();
        return buffer.WrittenSpan;
    }
}
