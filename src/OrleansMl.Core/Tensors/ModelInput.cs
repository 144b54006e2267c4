using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Unicode;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Tensors;

/// <summary>
/// A model input and the single conversion from values of any source to its elements. The signature determines the type: 1, 1.0 and "1" are
/// equivalent for numbers, booleans and integer categories, while strings stay strings. Immutable.
/// </summary>
public sealed class ModelInput
{
    /// <summary>The maximum element size, excluding string content.</summary>
    public const int ElementBytes = 40;

    private readonly Vocabulary? _vocabulary;

    // The vocabulary as UTF-8, so that a value in its exact spelling is not decoded.
    private readonly HashSet<byte[]>.AlternateLookup<ReadOnlySpan<byte>>? _known;

    // The category that replaces a blank one, if the graph would take that for an unknown category.
    private readonly byte[]? _imputed;

    public ModelInput(TensorSignature signature)
    {
        Signature = signature;
        Size = TensorDatatypes.SizeOf(signature.Datatype) ?? -1;
        if (signature.Values.Count == 0)
            return;

        _vocabulary = Vocabulary.Of(signature.Values);
        _known = new HashSet<byte[]>(
            signature.Values.Select(Encoding.UTF8.GetBytes),
            Utf8Names.Comparer
        ).GetAlternateLookup<ReadOnlySpan<byte>>();
        if (
            signature
                is {
                    Datatype: TensorDatatypes.Bytes,
                    AllowsMissing: false,
                    ImputedValue: [_, ..] imputed
                }
            && _vocabulary.IndexOf("") < 0
        )
            _imputed = Encoding.UTF8.GetBytes(imputed);
    }

    public TensorSignature Signature { get; }

    /// <summary>The element size in bytes; 0 if variable, -1 if the datatype is unknown.</summary>
    public int Size { get; }

    /// <summary>Whether the training vocabulary is available.</summary>
    public bool KnowsValues => _known is not null;

    /// <summary>Whether strings may reach the graph in another spelling than the caller's.</summary>
    public bool Respells => Size == 0 && (KnowsValues || Signature.Normalized);

    /// <summary>Whether its elements are dates, as microseconds since 1970.</summary>
    public bool IsDate => Signature.Kind is ColumnKind.Date && Size > 0;

    /// <summary>A description of the accepted values.</summary>
    public string Expected =>
        Signature switch
        {
            { Kind: ColumnKind.Date } => "a date like 2025-03-31",
            { Datatype: "BOOL" } => "true or false",
            { Datatype: TensorDatatypes.Bytes } => "a string",
            { Datatype: "FP16" or "FP32" or "FP64" or "BF16" } => "a number",
            _ => $"an integer in the range of {Signature.Datatype}",
        };

    /// <summary>Checks whether an encoded category was absent from the training data.</summary>
    public bool IsUnseen(ReadOnlySpan<byte> element)
    {
        if (_known is not { } known)
            return false;
        if (Size == 0)
            return (element.Length > sizeof(uint) || !Signature.AllowsMissing)
                && !known.Contains(Spell(element[sizeof(uint)..]))
                && !AwaitsPseudonym(element[sizeof(uint)..]);
        if (Size != sizeof(long))
            return false;
        var value = BinaryPrimitives.ReadInt64LittleEndian(element);
        Span<byte> text = stackalloc byte[ElementBytes];
        return (value != long.MinValue || !Signature.AllowsMissing)
            && Utf8Formatter.TryFormat(value, text, out var length)
            && !known.Contains(text[..length]);
    }

    /// <summary>Checks whether an encoded category is blank, so that the graph receives <see cref="TensorSignature.ImputedValue"/> instead.</summary>
    public bool IsImputed(ReadOnlySpan<byte> element) =>
        _imputed is not null && IsBlank(element[sizeof(uint)..]);

    /// <summary>Checks whether an encoded number is beyond the input's plausible range.</summary>
    public bool IsImplausible(ReadOnlySpan<byte> element) =>
        Signature.Plausible is { } range
        && range.Excludes(TensorElement.Number(Signature.Datatype, element, 0));

    /// <summary>Writes the missing-value marker. Returns false if the input does not allow missing values.</summary>
    public bool TryWriteMissing(Span<byte> target, out int written)
    {
        written = 0;
        if (!Signature.AllowsMissing)
            return false;
        switch (Signature.Datatype)
        {
            case "FP32":
                BinaryPrimitives.WriteSingleLittleEndian(target, float.NaN);
                break;
            case "FP64":
                BinaryPrimitives.WriteDoubleLittleEndian(target, double.NaN);
                break;
            case "INT64":
                BinaryPrimitives.WriteInt64LittleEndian(target, long.MinValue);
                break;
            case TensorDatatypes.Bytes:
                // An empty string is just its length prefix.
                BinaryPrimitives.WriteUInt32LittleEndian(target, 0);
                written = sizeof(uint);
                return true;
            default:
                return false;
        }
        written = Size;
        return true;
    }

    /// <summary>Writes a number. Returns false if it is invalid for the input.</summary>
    public bool TryWrite(double value, Span<byte> target, out int written)
    {
        written = Math.Max(Size, 0);
        switch (Signature.Datatype)
        {
            case "FP32":
                var single = (float)value;
                BinaryPrimitives.WriteSingleLittleEndian(target, single);
                return float.IsFinite(single);
            case "FP64":
                BinaryPrimitives.WriteDoubleLittleEndian(target, value);
                return double.IsFinite(value);
            case "FP16":
                var half = (Half)value;
                BinaryPrimitives.WriteHalfLittleEndian(target, half);
                return Half.IsFinite(half);
            case TensorDatatypes.Bytes when !IsWhole(value):
                Span<byte> text = stackalloc byte[ElementBytes];
                return value.TryFormat(text, out var length, default, CultureInfo.InvariantCulture)
                    && TryWriteText(text[..length], target, out written);
            default:
                return IsWhole(value) && TryWrite((long)value, target, out written);
        }
    }

    /// <summary>Writes an integer. Returns false if it is invalid for the input.</summary>
    public bool TryWrite(long value, Span<byte> target, out int written)
    {
        written = 0;
        return (!IsDate || DateNumbers.AreMicroseconds(value))
            && TryWriteInteger(value, target, out written);
    }

    /// <summary>Writes an integer whose unit is known, such as a parsed date. False: it is none of the input's.</summary>
    internal bool TryWriteInteger(long value, Span<byte> target, out int written)
    {
        written = Math.Max(Size, 0);
        switch (Signature.Datatype)
        {
            case "FP32" or "FP64" or "FP16":
                return TryWrite((double)value, target, out written);
            case "INT64":
                BinaryPrimitives.WriteInt64LittleEndian(target, value);
                return true;
            case "INT32":
                return Whole<int>(value, target);
            case "INT16":
                return Whole<short>(value, target);
            case "INT8":
                return Whole<sbyte>(value, target);
            case "UINT64":
                return Whole<ulong>(value, target);
            case "UINT32":
                return Whole<uint>(value, target);
            case "UINT16":
                return Whole<ushort>(value, target);
            case "UINT8":
                return Whole<byte>(value, target);
            case "BOOL":
                target[0] = (byte)value;
                return value is 0 or 1;
            case TensorDatatypes.Bytes:
                Span<byte> text = stackalloc byte[ElementBytes];
                return Utf8Formatter.TryFormat(value, text, out var length)
                    && TryWrite(text[..length], target, out written);
            default:
                return false;
        }
    }

    /// <summary>Writes a boolean. Returns false if the input does not accept one.</summary>
    /// <param name="word">The value's source spelling, used for string categories.</param>
    /// <param name="target">A buffer of at least <see cref="ElementBytes"/> plus the word's length.</param>
    public bool TryWrite(bool value, ReadOnlySpan<byte> word, Span<byte> target, out int written)
    {
        written = 0;
        return Size == 0
            ? TryWrite(word, target, out written)
            : !IsDate && TryWrite(value ? 1L : 0L, target, out written);
    }

    /// <summary>Writes a JSON number literal. Returns false if it is invalid for the input.</summary>
    public bool TryWriteNumber(ReadOnlySpan<byte> number, Span<byte> target, out int written)
    {
        if (Size != 0)
            return TryWrite(number, target, out written);
        // Data frames write integers as 1.0 in columns with missing values.
        return
            _known?.Contains(number) != true
            && number.IndexOfAny(".eE"u8) >= 0
            && double.TryParse(
                number,
                NumberStyles.Float,
                CultureInfo.InvariantCulture,
                out var value
            )
            && IsWhole(value)
            ? TryWrite((long)value, target, out written)
            : TryWrite(number, target, out written);
    }

    /// <summary>Writes a value given as text. Returns false if it is invalid for the input.</summary>
    /// <param name="text">UTF-8.</param>
    /// <param name="target">A buffer of at least <see cref="ElementBytes"/> plus the text's length.</param>
    public bool TryWrite(ReadOnlySpan<byte> text, Span<byte> target, out int written)
    {
        if (Size == 0)
        {
            // A spelling that exceeds the buffer is applied when the request is validated.
            var spelled = Spell(text);
            return TryWriteText(
                spelled.Length <= target.Length - sizeof(uint) ? spelled : text,
                target,
                out written
            );
        }

        written = 0;
        if (!ValueText.IsPlain(text))
            text = Encoding.UTF8.GetBytes(ValueText.Normalize(Encoding.UTF8.GetString(text)));
        if (text.IsEmpty)
            return TryWriteMissing(target, out written);

        // Parse directly as float to avoid rounding twice.
        if (
            Signature is { Datatype: "FP32", Kind: not ColumnKind.Boolean }
            && float.TryParse(
                text,
                NumberStyles.Float,
                CultureInfo.InvariantCulture,
                out var single
            )
        )
            return TryWrite(single, target, out written);

        var value = Encoding.UTF8.GetString(text);
        if (Signature.Kind is ColumnKind.Date && DatasetDates.TryParse(value, out var moment))
            return TryWriteInteger(moment, target, out written);

        // "yes", "y" and "on" are valid for boolean inputs but errors for numeric ones.
        if (
            Signature is { Datatype: "BOOL" } or { Kind: ColumnKind.Boolean }
            && ValueText.ToBoolean(value) is { } flag
        )
            return TryWrite(flag ? 1L : 0L, target, out written);

        return ValueText.ToInteger(value) is { } integer
            ? TryWrite(integer, target, out written)
            : ValueText.ToNumber(value) is { } number && TryWrite(number, target, out written);
    }

    /// <summary>Returns the string that the graph receives for a value.</summary>
    public string Spell(string value) => Vocabulary.Spell(value, _vocabulary, Signature.Normalized);

    /// <summary>Returns a valid BYTES tensor with each category spelled as in training, and blank ones imputed; the same object if nothing changes.</summary>
    internal InferenceTensor Respell(InferenceTensor tensor)
    {
        ArrayBufferWriter<byte>? respelled = null;
        var data = tensor.Data.Span;
        for (var at = 0; at < data.Length; )
        {
            var length = (int)BinaryPrimitives.ReadUInt32LittleEndian(data[at..]);
            var text = data.Slice(at + sizeof(uint), length);
            var known = _imputed is not null && IsBlank(text) ? _imputed : Spell(text);
            if (respelled is null && !known.SequenceEqual(text))
            {
                respelled = new ArrayBufferWriter<byte>(data.Length);
                respelled.Write(data[..at]);
            }

            if (respelled is not null)
            {
                TryWriteText(
                    known,
                    respelled.GetSpan(sizeof(uint) + known.Length),
                    out var written
                );
                respelled.Advance(written);
            }
            at += sizeof(uint) + length;
        }
        return respelled is null ? tensor : tensor with { Data = respelled.WrittenMemory };
    }

    private ReadOnlySpan<byte> Spell(ReadOnlySpan<byte> text)
    {
        var isUnchanged = !Respells || (_known?.Contains(text) ?? ValueText.IsPlain(text));
        return isUnchanged || !Utf8.IsValid(text)
            ? text
            : Encoding.UTF8.GetBytes(Spell(Encoding.UTF8.GetString(text)));
    }

    private static bool IsBlank(ReadOnlySpan<byte> text) =>
        text.IsEmpty
        || (
            !ValueText.IsPlain(text)
            && ValueText.Normalize(Encoding.UTF8.GetString(text)).Length == 0
        );

    private static bool TryWriteText(ReadOnlySpan<byte> text, Span<byte> target, out int written)
    {
        BinaryPrimitives.WriteUInt32LittleEndian(target, (uint)text.Length);
        text.CopyTo(target[sizeof(uint)..]);
        written = sizeof(uint) + text.Length;
        return true;
    }

    private static bool IsWhole(double value) =>
        Math.Abs(value) < long.MaxValue && Math.Truncate(value) == value;

    private static bool Whole<T>(long value, Span<byte> target)
        where T : struct, IBinaryInteger<T>
    {
        var fitting = T.CreateTruncating(value);
        fitting.WriteLittleEndian(target);
        return long.CreateSaturating(fitting) == value;
    }

    // A request's real value is pseudonymized after it was parsed.
    private bool AwaitsPseudonym(ReadOnlySpan<byte> text) =>
        Signature.Values.Take(2).Any(Pseudonymizer.IsPseudonym)
        && !Pseudonymizer.IsPseudonym(Encoding.UTF8.GetString(text));
}
