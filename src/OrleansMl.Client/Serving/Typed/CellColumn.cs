using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using OrleansMl.Client.Rows;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Updates.Values;
using static System.FormattableString;

namespace OrleansMl.Client.Serving.Typed;

/// <summary>Builds one input tensor from members that hold single values, and converts them to the input's datatype.</summary>
internal sealed class CellColumn<TRow> : InputColumn<TRow>
{
    private const int MaxQuoted = 60;

    private readonly TensorSignature _input;
    private readonly RowMember[] _members;
    private readonly string _model;
    private readonly long[] _oneRow;
    private readonly Vocabulary? _categories;
    private readonly object? _imputed;

    /// <param name="members">One member, or one for each of the input's columns.</param>
    /// <exception cref="InvalidInputException">A member's type cannot be converted.</exception>
    public CellColumn(TensorSignature input, RowMember[] members, string model)
    {
        _input = input;
        _members = members;
        _model = model;
        if (Array.Find(members, member => !Accepts(member)) is { } wrong)
            throw new InvalidInputException(
                $"The property {wrong.Place} has the type {wrong.Type.Name}, which does not match the input {ModelText.Of(input)} of the model {model}. Expected {Expected()}."
            );

        _categories = input.Values.Count == 0 ? null : Vocabulary.Of(input.Values);
        _imputed = ParseImputed(input);
        _oneRow =
            input.Shape.Count == 0
                ? []
                : [1, .. RowShape.Of(input, null, null, members.Length, members[0].Place)];
    }

    public override InferenceTensor Make(TRow[] rows, RowNotes? notes) =>
        new()
        {
            Name = _input.Name,
            Datatype = _input.Datatype,
            Shape = rows.Length == 1 ? _oneRow : (long[])[rows.Length, .. _oneRow.AsSpan(1)],
            Data = _input.Datatype switch
            {
                "FP32" => Fill(rows, notes, float.NaN, static value =>
                    value as float? ?? (float)Cells.ToNumber(value)
                ),
                "FP64" => Fill(rows, notes, double.NaN, Cells.ToNumber),
                "BOOL" => Fill(rows, notes, false, static value => (bool)value),
                "BYTES" => FillTexts(rows, notes),
                "INT64" => Fill(rows, notes, long.MinValue, ToInteger),
                "UINT64" => Fill(rows, notes, 0UL, static value =>
                    Convert.ToUInt64(value, CultureInfo.InvariantCulture)
                ),
                _ => NumberTensor.Convert<double>(
                    MemoryMarshal.Cast<byte, double>(Fill(rows, notes, double.NaN, Cells.ToNumber)),
                    _input
                ),
            },
        };

    private static object? ParseImputed(TensorSignature input) =>
        input switch
        {
            { ImputedValue: null } or { Datatype: "BYTES" } => input.ImputedValue,
            { Kind: ColumnKind.Date } => ValueText.ToDate(input.ImputedValue),
            { Datatype: "BOOL" } or { Kind: ColumnKind.Boolean } => ValueText.ToBoolean(
                input.ImputedValue
            ),
            { Datatype: "INT64" } => ValueText.ToInteger(input.ImputedValue),
            _ => ValueText.ToNumber(input.ImputedValue),
        };

    private static long ToInteger(object value) =>
        value switch
        {
            DateTime or DateTimeOffset or DateOnly => Cells.ToMicroseconds(value),
            float
            or double
            or decimal
            or Half
            or TimeSpan
            or TimeOnly when !double.IsInteger(Cells.ToNumber(value)) =>
                throw new OverflowException(),
            _ => Convert.ToInt64(
                value is Half or TimeSpan or TimeOnly ? Cells.ToNumber(value) : value,
                CultureInfo.InvariantCulture
            ),
        };

    private bool Accepts(RowMember member) =>
        (_input.Datatype, member.Kind) switch
        {
            ("BYTES", ColumnKind.Number) => EntityConventions.IsCode(member),
            ("BYTES", var kind) => kind
                is ColumnKind.Text
                    or ColumnKind.Integer
                    or ColumnKind.Boolean,
            ("BOOL", var kind) => kind is ColumnKind.Boolean,
            ("INT64", ColumnKind.Date) => _input.Kind is ColumnKind.Date or null,
            _ when _input.Kind is ColumnKind.Date => member.Type == typeof(long),
            (_, var kind) => kind is ColumnKind.Number or ColumnKind.Integer or ColumnKind.Boolean
                || member.Type.IsEnum,
        };

    private string Expected() =>
        _input switch
        {
            { Datatype: "BYTES" } => "a string or an enum",
            { Datatype: "BOOL" } => "a bool",
            { Kind: ColumnKind.Date } => "a DateTime, DateTimeOffset or DateOnly",
            _ => "a number",
        };

    private byte[] Fill<T>(TRow[] rows, RowNotes? notes, T missing, Func<object, T> convert)
        where T : unmanaged
    {
        var bytes = new byte[
            checked(
                rows.Length * _members.Length * System.Runtime.CompilerServices.Unsafe.SizeOf<T>()
            )
        ];
        var cells = MemoryMarshal.Cast<byte, T>(bytes.AsSpan());
        for (var i = 0; i < cells.Length; i++)
        {
            var value = Read(rows, notes, i);
            try
            {
                cells[i] = value is null ? missing : convert(value);
            }
            catch (OverflowException error)
            {
                throw new InvalidInputException(
                    Invariant(
                        $"{_members[i % _members.Length].Place} of row {i / _members.Length} is {Cells.ToText(value!)}, which is not a valid value for the input {ModelText.Of(_input)}."
                    ),
                    error
                );
            }
        }
        return bytes;
    }

    private byte[] FillTexts(TRow[] rows, RowNotes? notes)
    {
        var count = rows.Length * _members.Length;
        var single = "";
        var texts = count == 1 ? new Span<string>(ref single) : new string[count];
        var length = 0;
        for (var i = 0; i < texts.Length; i++)
        {
            texts[i] = Read(rows, notes, i) is { } value ? Cells.ToCategory(value) : "";
            length = checked(length + sizeof(int) + Encoding.UTF8.GetByteCount(texts[i]));
        }

        var bytes = new byte[length];
        var rest = bytes.AsSpan();
        foreach (var text in texts)
        {
            var written = Encoding.UTF8.GetBytes(text, rest[sizeof(int)..]);
            BinaryPrimitives.WriteInt32LittleEndian(rest, written);
            rest = rest[(sizeof(int) + written)..];
        }
        return bytes;
    }

    private object? Read(TRow[] rows, RowNotes? notes, int cell)
    {
        var (row, column) = Math.DivRem(cell, _members.Length);
        var member = _members[column];
        var value = member.Get(rows[row]!);
        if (value is null || Cells.IsNaN(value) || IsBlankCategory(value))
            return ReadMissing(value, member, notes, row);

        if (notes is not null && _categories is not null)
            CheckCategory(Cells.ToCategory(value), member, notes, row);
        else if (
            notes is not null
            && _input.Plausible?.Excludes(value as float? ?? Cells.ToNumber(value)) == true
        )
            notes.Add(
                row,
                $"implausible {member.Name}",
                $"{member.Place} is {Cells.ToText(value)}, far outside everything that {_model} saw in training."
            );
        return value;
    }

    private bool IsBlankCategory(object value) =>
        value is string text
        && _imputed is not null
        && string.IsNullOrWhiteSpace(text)
        && _categories?.IndexOf(text) < 0;

    private object? ReadMissing(object? value, RowMember member, RowNotes? notes, int row)
    {
        if (notes is not null && _imputed is not null)
        {
            notes.Add(
                row,
                $"missing {member.Name}",
                $"{member.Place} is missing, which it never was when {_model} was trained. A typical value was imputed."
            );
            return _input.AllowsMissing ? null : _imputed;
        }

        return _input.AllowsMissing
            ? null
            : value
                ?? throw new InvalidInputException(
                    Invariant(
                        $"{member.Place} of row {row} is null, but the model {_model} accepts no missing value for '{_input.Name}'. A model accepts them only in columns that had some in training."
                    )
                );
    }

    private void CheckCategory(string value, RowMember member, RowNotes notes, int row)
    {
        if (
            !(_input.AllowsMissing && string.IsNullOrWhiteSpace(value))
            && _categories!.IndexOf(value) < 0
        )
            notes.Add(
                row,
                $"unknown {member.Name}",
                $"{member.Place} is '{string.Concat(value.EnumerateRunes().Take(MaxQuoted))}', which {_model} did not see in training and treats as unknown."
            );
    }
}
