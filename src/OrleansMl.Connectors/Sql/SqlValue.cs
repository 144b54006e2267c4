using System.Globalization;
using System.Runtime.InteropServices;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Connectors.Sql;

/// <summary>One cell, without boxing. The column's <see cref="SqlType"/> selects the field; the default is NULL.</summary>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct SqlValue(bool HasValue, long Integer, string? Text)
{
    /// <summary>Whether a dataset cannot hold the value exactly, as with an infinite date or a fraction of a microsecond.</summary>
    public bool IsAltered { get; init; }

    public double Float => BitConverter.Int64BitsToDouble(Integer);

    public static SqlValue Unrepresentable => new() { IsAltered = true };

    public static SqlValue Of(long value) => new(HasValue: true, value, Text: null);

    public static SqlValue Of(bool value) => Of(value ? 1 : 0);

    public static SqlValue Of(string value) => new(HasValue: true, 0, value);

    public static SqlValue Of(byte[] value) => Of(Convert.ToHexStringLower(value));

    public static SqlValue Of(double value) =>
        double.IsFinite(value) ? Of(BitConverter.DoubleToInt64Bits(value)) : Unrepresentable;

    public static SqlValue Of(DateTime value) =>
        Of(DatasetDates.Of(value)) with
        {
            IsAltered = value.Nanosecond != 0,
        };

    public bool TryGetInteger(out long value)
    {
        value = Integer;
        return Text is null
            || long.TryParse(
                Text,
                NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint,
                CultureInfo.InvariantCulture,
                out value
            );
    }
}
