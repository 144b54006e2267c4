using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features;
using OrleansMl.Gateway.Serving;
using OrleansMl.Services.Features;

namespace OrleansMl.Gateway.Features;

/// <summary>Writes features as JSON object members. A general JSON writer takes twice as long as the feature lookup.</summary>
internal sealed class JsonFeatureSink(FeatureReading reading, PooledBufferWriter target)
    : IFeatureSink
{
    // The maximum size of a formatted number or timestamp.
    private const int ValueSize = 40;

    // Escaping expands a byte to at most six, as in \u003C.
    private const int MaxEscapedBytesPerByte = 6;

    private static readonly ConditionalWeakTable<FeatureReading, Member[]> MemberCache = [];

    private readonly Member[] _members = MemberCache.GetValue(reading, MembersOf);
    private bool _isFirst = true;

    /// <summary>Begins the object of the next key.</summary>
    public void Begin()
    {
        Write("{"u8);
        _isFirst = true;
    }

    /// <summary>Ends the current object.</summary>
    public void End() => Write("}"u8);

    /// <summary>Writes raw JSON around the objects.</summary>
    public void Write(ReadOnlySpan<byte> json)
    {
        json.CopyTo(target.GetSpan(json.Length));
        target.Advance(json.Length);
    }

    public void Number(int place, double value)
    {
        var text = Name(place, ValueSize, out var at);
        if (!double.IsFinite(value))
        {
            // JSON has no non-finite numbers.
            text[at++] = (byte)'"';
            value.TryFormat(text[at..], out var named, default, CultureInfo.InvariantCulture);
            at += named;
            text[at++] = (byte)'"';
        }
        else
        {
            if (!ShortDecimal.TryWrite(value, text[at..], out var length))
                value.TryFormat(text[at..], out length, default, CultureInfo.InvariantCulture);
            at += length;
        }
        target.Advance(at);
    }

    public void Integer(int place, long value)
    {
        if (_members[place].IsDate)
        {
            Text(place, Encoding.UTF8.GetBytes(DatasetDates.Format(value)));
            return;
        }
        var text = Name(place, ValueSize, out var at);
        value.TryFormat(text[at..], out var length, default, CultureInfo.InvariantCulture);
        target.Advance(at + length);
    }

    public void Boolean(int place, bool value) => Word(place, value ? "true"u8 : "false"u8);

    public void Missing(int place) => Word(place, "null"u8);

    public void Text(int place, ReadOnlySpan<byte> utf8)
    {
        if (reading.AreArrays[place])
        {
            Word(place, utf8);
            return;
        }
        var text = Name(place, (utf8.Length * MaxEscapedBytesPerByte) + 2, out var at);
        text[at++] = (byte)'"';
        JavaScriptEncoder.Default.EncodeUtf8(utf8, text[at..], out _, out var length);
        at += length;
        text[at++] = (byte)'"';
        target.Advance(at);
    }

    private void Word(int place, ReadOnlySpan<byte> word)
    {
        var text = Name(place, word.Length, out var at);
        word.CopyTo(text[at..]);
        target.Advance(at + word.Length);
    }

    /// <summary>Writes a member name, reserves space for its value and returns the value's offset.</summary>
    private Span<byte> Name(int place, int room, out int at)
    {
        var name = _members[place].Name.AsSpan(_isFirst ? 1 : 0);
        _isFirst = false;
        var text = target.GetSpan(name.Length + room);
        name.CopyTo(text);
        at = name.Length;
        return text;
    }

    private static Member[] MembersOf(FeatureReading reading)
    {
        var twice = reading
            .Features.GroupBy(feature => feature.Feature.Name)
            .Where(group => group.Count() > 1)
            .Select(group => group.Key)
            .ToHashSet();
        return
        [
            .. reading.Features.Select(each => new Member(
                [
                    .. ",\""u8,
                    .. JsonEncodedText
                        .Encode(
                            twice.Contains(each.Feature.Name)
                                ? $"{each.View}:{each.Feature.Name}"
                                : each.Feature.Name
                        )
                        .EncodedUtf8Bytes,
                    .. "\":"u8,
                ],
                each.Feature.Kind is ColumnKind.Date
            )),
        ];
    }

    /// <param name="Name">The name, with its leading comma and trailing colon.</param>
    /// <param name="IsDate">Whether the member's integers are timestamps.</param>
    private readonly record struct Member(byte[] Name, bool IsDate);
}
