using System.Collections;
using OrleansMl.Updates.Tasks;

namespace OrleansMl.Devices.Inputs;

/// <summary>Reads the spans that an app puts into an example: <see cref="TextSpan"/>s, dictionaries or triples.</summary>
internal static class RawSpans
{
    /// <summary>Returns the spans as JSON text.</summary>
    public static string ToJson(IEnumerable spans) =>
        SpanText.Write(spans.Cast<object?>().Select(RawValue.Unwrap).Select(Read));

    private static TextSpan Read(object? item) =>
        item switch
        {
            TextSpan span => span,
            ValueTuple<int, int, string>(var start, var end, var label) => new(start, end, label),
            IList { Count: 3 } triple => Create(triple[0], triple[1], triple[2], text: null),
            IReadOnlyDictionary<string, object?> span => Create(
                span.GetValueOrDefault("start"),
                span.GetValueOrDefault("end"),
                span.GetValueOrDefault("label"),
                span.GetValueOrDefault("text")
            ),
            _ => throw RawValue.Mismatch("a span with start, end and label", item),
        };

    private static TextSpan Create(object? start, object? end, object? label, object? text) =>
        new(
            OffsetOf(start),
            OffsetOf(end),
            RawValue.Unwrap(label) as string
                ?? throw RawValue.Mismatch("a string as a span's label", label)
        )
        {
            Text = RawValue.Unwrap(text) as string,
        };

    private static int OffsetOf(object? value) =>
        RawValue.ToNumber(RawValue.Unwrap(value)) is >= 0 and <= int.MaxValue and var offset
        && double.IsInteger(offset)
            ? (int)offset
            : throw RawValue.Mismatch("an integer of 0 or more as a span's offset", value);
}
